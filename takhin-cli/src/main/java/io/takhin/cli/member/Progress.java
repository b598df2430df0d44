package io.takhin.cli.member;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Invocation;
import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs a membership change and reports its progress on standard error, once it takes longer than two seconds and
 * whenever the progress changes.
 */
final class Progress {

    private static final long INTERVAL_S = 2;
    private static final Duration LOOK_TIMEOUT = Duration.ofSeconds(2);

    private static final String COMMITTED = "the new membership is committed; waiting until new nodes serve clients";

    /** The text that explains what the removal of a node waits for. */
    static final String EMPTIED =
            ": the node is removed when its replicas have moved to other nodes, which needs a majority;"
                    + " see: takhin node list";

    private Progress() {}

    static <Q extends Record> MembershipReply call(
            Clients clients, Invocation invocation, AdminMethod<Q, MembershipReply> method, Q request)
            throws InterruptedException {
        return call(clients, invocation, method, request, "");
    }

    /**
     * Runs a membership change and reports its progress. {@code condition} is the text that explains what the change
     * waits for before it is submitted.
     */
    static <Q extends Record> MembershipReply call(
            Clients clients, Invocation invocation, AdminMethod<Q, MembershipReply> method, Q request, String condition)
            throws InterruptedException {
        var done = new CountDownLatch(1);
        var watcher = Thread.ofVirtual()
                .name("takhin-progress")
                .start(() -> watch(clients, invocation, "waiting" + condition, done));
        try {
            return clients.call(invocation, method, request);
        } finally {
            done.countDown();
            // After Ctrl-C, a wait would replace the error of the call, which says whether the change may continue.
            if (!Thread.currentThread().isInterrupted()) {
                watcher.join(Duration.ofMillis(100));
            }
        }
    }

    private static void watch(Clients clients, Invocation invocation, String before, CountDownLatch done) {
        try {
            if (done.await(INTERVAL_S, TimeUnit.SECONDS)) {
                return;
            }
            try (var client = clients.open(invocation.globals())) {
                var lastText = "";
                boolean started = false;
                do {
                    String news;
                    try {
                        var change = client.call(AdminMethods.NODE_LIST, new NodeList.Request(), LOOK_TIMEOUT)
                                .change();
                        started |= change != null;
                        news = change != null ? line(change) : started ? COMMITTED : before;
                    } catch (TakhinException e) {
                        // the change itself reports the failure
                        news = "no status: " + e.error().message();
                    }
                    if (!news.equals(lastText)) {
                        invocation.note(news);
                        lastText = news;
                    }
                } while (!done.await(INTERVAL_S, TimeUnit.SECONDS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static String line(NodeList.PendingChange change) {
        return change.what() + ": "
                + (change.rollingBack() ? "rolling back" : "step " + change.step() + " of " + change.steps())
                + (change.node() == null
                        ? ""
                        : ", node " + change.node()
                                + (change.lag() < 0
                                        ? " does not replicate yet"
                                        : " is " + change.lag() + " entries behind"));
    }
}
