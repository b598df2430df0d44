package io.takhin.cli.command;

import io.takhin.cli.output.Failures;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.common.admin.ChangeReport;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Deletes items after a confirmation that lists them.
 *
 * @param request sends the request, as a dry run if true
 * @param confirmed deletes exactly what the reply to a dry run lists
 * @param errors the error of each item in a reply, null for successful ones
 * @param question the confirmation for a reply, which lists what is deleted; empty if that is nothing
 * @param view prints the reply
 * @param item an item in messages, such as "topic"
 * @param grows whether it also deletes the records that arrive while the question is open
 */
public record Deletion<R extends Record>(
        Function<Boolean, R> request,
        Function<R, R> confirmed,
        Function<R, List<@Nullable AdminError>> errors,
        Function<R, Optional<String>> question,
        View<R> view,
        String item,
        boolean grows) {

    /** A deletion that spares what arrives after the question. */
    public Deletion(
            Function<Boolean, R> request,
            Function<R, R> confirmed,
            Function<R, List<@Nullable AdminError>> errors,
            Function<R, Optional<String>> question,
            View<R> view,
            String item) {
        this(request, confirmed, errors, question, view, item, false);
    }

    /**
     * Sends a dry run first and asks for confirmation, unless {@code --yes} or {@code --dry-run} is given; then deletes
     * and prints.
     *
     * @throws TakhinException with the first error if all items failed, with PARTIAL if some did
     */
    public void run(Invocation invocation, boolean dryRun) throws IOException, InterruptedException {
        var reply = dryRun || invocation.globals().yes() ? request.apply(dryRun) : confirmed.apply(confirm(invocation));
        invocation.print(view, reply);
        var outcomes = errors.apply(reply);
        boolean deleted = !dryRun && question.apply(reply).isPresent();
        Failures.ofSome(outcomes, Text.count(outcomes.size(), item), deleted);
    }

    /**
     * Keeps a command within its confirmed question, which can stay open for hours while others change the cluster.
     *
     * @param shown what the question has listed
     * @param now what a dry run lists after the answer
     * @throws TakhinException with REFUSED if the command would now do more
     */
    public static void requireShown(List<String> shown, List<String> now) {
        var more = now.stream().filter(item -> !shown.contains(item)).toList();
        if (!more.isEmpty()) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "nothing was changed, because the command would now do more than you confirmed: "
                                    + String.join(", ", more))
                    .withHint("run the command again to see the new plan");
        }
    }

    private R confirm(Invocation invocation) throws InterruptedException {
        var plan = request.apply(true);
        Failures.ofAll(errors.apply(plan));
        var text = question.apply(plan);
        if (text.isPresent()) {
            var asked = text.get() + "? This can't be undone.";
            if (plan instanceof ChangeReport report && grows) {
                invocation.confirmLoss(
                        asked, report.consequences(), () -> ((ChangeReport) request.apply(true)).consequences());
            } else {
                invocation.warnOf(plan instanceof ChangeReport report ? report.consequences() : null);
                invocation.confirm(asked);
            }
        }
        return plan;
    }
}
