package io.takhin.cli.security;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Table;
import io.takhin.cli.output.View;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.TokenList;
import java.io.IOException;

/** {@code token list}. */
public record TokenListCommand(Clients clients) implements Command {

    private static final Table<TokenList.Token> TABLE = new Table<TokenList.Token>()
            .left("ID", TokenList.Token::id)
            .left("USER", TokenList.Token::user)
            .left("EXPIRES", TokenList.Token::expiresAt)
            .wideLeft("CREATED", TokenList.Token::createdAt);

    private static final View<TokenList.Reply> VIEW = View.table(TokenList.Reply::tokens, TokenList.Token::id, TABLE);

    @Override
    public Description description() {
        return Description.of("token list", "list valid tokens, including logins")
                .exits(ExitCode.NO_LEADER)
                .example("takhin token list", "who is logged in, and until when")
                .output(TokenList.Reply.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        invocation.print(VIEW, clients.call(invocation, SecurityMethods.TOKEN_LIST, new TokenList.Request()));
    }
}
