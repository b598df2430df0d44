package io.takhin.cli.topic;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Failures;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Options shared by the topic commands. */
final class TopicOptions {

    static final Argument<String> TOPIC = Argument.one("TOPIC", "the topic's name", Completes.TOPIC, Values::topic);

    private TopicOptions() {}

    /**
     * Sends a request for each topic and prints the replies: a single one as it is, several as one document. After a
     * failure that concerns only one topic, the remaining requests are still sent; any other failure stops them.
     *
     * @param several creates the document
     * @param changes whether a reply reports a change
     * @throws TakhinException with PARTIAL if some failed, the first error if all did
     */
    static <R extends Record, S extends Record> void each(
            Invocation invocation,
            List<String> topics,
            View<R> view,
            Function<List<R>, S> several,
            Predicate<R> changes,
            Function<String, R> request)
            throws IOException {
        var replies = new ArrayList<R>();
        var errors = new ArrayList<@Nullable AdminError>();
        TakhinException last = null;
        for (var topic : topics) {
            try {
                replies.add(request.apply(topic));
                errors.add(null);
            } catch (TakhinException e) {
                if (topics.size() > 1 && ofTopic(e.error().code())) {
                    errors.add(e.error());
                } else if (replies.stream().anyMatch(changes)) {
                    last = e;
                    break;
                } else {
                    throw e;
                }
            }
        }
        if (topics.size() == 1) {
            invocation.print(view, replies.getFirst());
            return;
        }
        if (!replies.isEmpty()) {
            invocation.print(
                    new View<S>(
                            _ -> replies,
                            _ -> replies.stream()
                                    .flatMap(reply -> view.names().apply(reply).stream())
                                    .toList(),
                            (_, wide) -> replies.stream()
                                    .flatMap(reply -> view.layout().of(reply, wide).stream())
                                    .toList()),
                    several.apply(replies));
        }
        if (last != null) {
            throw Failures.afterChanges((int) replies.stream().filter(changes).count(), topics.size(), last);
        }
        Failures.ofSome(
                errors, Text.count(topics.size(), "topic"), replies.stream().anyMatch(changes));
    }

    private static boolean ofTopic(ErrorCode code) {
        return code == ErrorCode.NOT_FOUND || code == ErrorCode.CONFLICT || code == ErrorCode.USAGE;
    }
}
