package io.takhin.cli.member;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Values;

/** Options shared by the membership commands. */
final class MemberOptions {

    private MemberOptions() {}

    static Argument<String> member(String help) {
        return Argument.one("ID", help, Completes.SERVER, MemberOptions::id);
    }

    static String id(String word) {
        return String.valueOf(Values.count(word));
    }
}
