package io.takhin.daemon.admin.security;

import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.AclList;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.core.security.SecurityChange.AlterAcls;
import io.takhin.daemon.core.security.SecurityChange.SetAuthorization;
import io.takhin.daemon.port.Metadata;
import io.takhin.daemon.port.security.IdentityProvider;
import io.takhin.daemon.port.security.IneffectiveAcls;
import java.util.Optional;

/** Methods acl.list, acl.alter and security.authorize. */
public record AclHandlers(Metadata backend, Optional<IdentityProvider> provider) {

    public AclList.Reply list(AclList.Request request, Call call) {
        return new AclList.Reply(
                call.read(backend.refresh(call.left())).security().acls());
    }

    public AclAlter.Reply alter(AclAlter.Request request, Call call) {
        var before = call.read(backend.refresh(call.left())).security().acls();
        call.change(
                backend.changeSecurity(new AlterAcls(request.add(), request.remove()), call.options(request.dryRun())));
        return new AclAlter.Reply(
                request.add().stream()
                        .filter(acl -> !before.contains(acl))
                        .distinct()
                        .toList(),
                request.remove().stream()
                        .filter(acl -> before.contains(acl) && !request.add().contains(acl))
                        .distinct()
                        .toList(),
                request.dryRun(),
                new IneffectiveAcls(backend.metadata().security(), provider).among(request.add()));
    }

    public SecurityAuthorize.Reply authorize(SecurityAuthorize.Request request, Call call) {
        var before = call.read(backend.refresh(call.left())).security().authorization();
        call.change(
                backend.changeSecurity(new SetAuthorization(request.authorization()), call.options(request.dryRun())));
        return new SecurityAuthorize.Reply(before, request.authorization(), request.dryRun());
    }
}
