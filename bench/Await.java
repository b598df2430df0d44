import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Waits for a condition of a cluster that can only be polled. */
final class Await {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private Await() {}

    static void until(String what, Callable<Boolean> condition) throws Exception {
        for (long end = System.nanoTime() + TIMEOUT.toNanos(); !condition.call(); Thread.sleep(INTERVAL)) {
            if (System.nanoTime() - end > 0) {
                throw new TimeoutException("timed out after " + TIMEOUT.toSeconds() + " s waiting for " + what);
            }
        }
    }
}
