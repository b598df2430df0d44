package io.takhin.cli.security;

import io.takhin.cli.command.DryRun;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Block;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.AclList;
import io.takhin.common.security.Acl;
import java.util.List;
import java.util.stream.Stream;

/** Views of access control lists. */
public final class AclViews {

    private static final Table<Acl> TABLE = new Table<Acl>()
            .left("PRINCIPAL", Acl::principal)
            .left("PERMISSION", acl -> Values.name(acl.permission()))
            .left("OPERATION", acl -> Values.name(acl.operation()))
            .left("RESOURCE", Acl::resource)
            .left("HOST", Acl::host);

    static final View<AclList.Reply> LIST = View.table(AclList.Reply::acls, Acl::text, TABLE);

    static final View<AclAlter.Reply> ALTERED = View.of(
            reply -> Stream.concat(reply.added().stream(), reply.removed().stream())
                    .map(Acl::text)
                    .toList(),
            (reply, wide) -> lines(reply));

    private AclViews() {}

    private static List<Block> lines(AclAlter.Reply reply) {
        if (reply.added().isEmpty() && reply.removed().isEmpty()) {
            return List.of(new Block.Line("unchanged: already in the requested state"));
        }
        return Stream.concat(
                        reply.added().stream().map(acl -> DryRun.done(reply.dryRun(), "added") + ": " + acl.text()),
                        reply.removed().stream().map(acl -> DryRun.done(reply.dryRun(), "removed") + ": " + acl.text()))
                .<Block>map(Block.Line::new)
                .toList();
    }
}
