package io.takhin.cli.group;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import java.util.List;

/** Options shared by the commands for consumer groups. */
final class ConsumerGroupOptions {

    static final Argument<String> GROUP = Argument.one("GROUP", "the group's name", Completes.GROUP, Values::text);

    private ConsumerGroupOptions() {}

    /** Topics by name. */
    static Option<List<String>> topics(String help) {
        return Option.list("-t, --topic", "TOPIC", help, Values::topic).completing(Completes.TOPIC);
    }
}
