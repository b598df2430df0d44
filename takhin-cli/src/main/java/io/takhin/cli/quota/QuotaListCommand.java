package io.takhin.cli.quota;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.common.admin.security.QuotaList;
import io.takhin.common.admin.security.SecurityMethods;
import java.io.IOException;

/** {@code quota list}. */
public record QuotaListCommand(Clients clients) implements Command {

    @Override
    public Description description() {
        return Description.of("quota list", "list the quotas of clients")
                .details("An asterisk stands for users, client ids or addresses without their own quota.")
                .exits(ExitCode.NO_LEADER)
                .example("takhin quota list", "as a table")
                .output(QuotaList.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        invocation.print(
                QuotaViews.LIST, clients.call(invocation, SecurityMethods.QUOTA_LIST, new QuotaList.Request()));
    }
}
