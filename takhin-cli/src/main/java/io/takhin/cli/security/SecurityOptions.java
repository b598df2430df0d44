package io.takhin.cli.security;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Values;

/** Options shared by the security commands. */
final class SecurityOptions {

    static final Argument<String> USER = Argument.one("USER", "the user's name", Completes.USER, Values::text);

    private SecurityOptions() {}
}
