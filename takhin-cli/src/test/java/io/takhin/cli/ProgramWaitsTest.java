package io.takhin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.takhin.common.Pause;
import io.takhin.daemon.MainClasses;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A wait ends with the event that it is for. This module has the production code of all others on its class path. */
class ProgramWaitsTest {

    private static final Set<String> EXCEPTIONS = Set.of(
            "Pause",
            // An interval that the user asked for.
            "TopCommand",
            "WatchableCommand",
            // The backoff before another attempt to reach a node.
            "OneOffBackup",
            "RecoveryRun",
            "RemoteCluster",
            "RestoreAppends",
            "ResumableStream",
            "SchemaTopic",
            "TopicWriter",
            "WaitCommand",
            // The interval at which a rolling restart looks at nodes that may be down.
            "LocalSurroundings",
            // The delay of a quota, in RecordReadHandler and before an append.
            "Reading",
            "RecordWriteHandler",
            // The time for which the source of a mirror must not grow.
            "Promotion",
            // Another thread is ending the process.
            "Serve",
            // Parks until a retry is due; new entries and replies unpark it.
            "PeerAppender");

    private static final Set<String> TIMED_METHODS = Set.of("sleep", "parkNanos", "parkUntil", "yield", "onSpinWait");

    @Test
    void onlyTheListedClassesWaitForATime() {
        // Given
        var program = new ClassFileImporter()
                .withImportOption(new MainClasses())
                .withImportOption(location -> !location.contains("/io/takhin/testing/"))
                .importPackages("io.takhin");

        // When
        var waiting = waitingForATime(program);

        // Then
        assertEquals(new TreeSet<>(EXCEPTIONS), waiting);
    }

    @Test
    void findsMethodReferencesAndWaitsThatNothingCanEnd() {
        // Given
        var examples = new ClassFileImporter()
                .importClasses(ByReference.class, ByLatch.class, BySemaphore.class, ByPause.class, ForAnEvent.class);

        // When
        var waiting = waitingForATime(examples);

        // Then
        assertEquals(Set.of("ByReference", "ByLatch", "BySemaphore", "ByPause"), waiting);
    }

    private static Set<String> waitingForATime(JavaClasses classes) {
        return classes.stream()
                .filter(type -> type.getAccessesFromSelf().stream().anyMatch(ProgramWaitsTest::waitsForATime))
                .map(JavaClass::getSimpleName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean waitsForATime(JavaAccess<?> access) {
        return TIMED_METHODS.contains(access.getName())
                || (access.getTargetOwner().isEquivalentTo(Pause.class)
                        && access.getName().equals("of"))
                || (Set.of("await", "tryAcquire").contains(access.getName()) && isOnNewObject(access));
    }

    /** No other thread can signal an object that is created in the line of the wait. */
    private static boolean isOnNewObject(JavaAccess<?> wait) {
        return wait.getTargetOwner().getPackageName().equals("java.util.concurrent")
                && wait.getOrigin().getConstructorCallsFromSelf().stream()
                        .anyMatch(created -> created.getTargetOwner().equals(wait.getTargetOwner())
                                && created.getLineNumber() == wait.getLineNumber());
    }

    static final class ByReference {
        LongConsumer waits() {
            return LockSupport::parkNanos;
        }
    }

    static final class ByLatch {
        boolean waits() throws InterruptedException {
            return new CountDownLatch(1).await(1, TimeUnit.SECONDS);
        }
    }

    static final class BySemaphore {
        boolean waits() throws InterruptedException {
            return new Semaphore(0).tryAcquire(1, TimeUnit.SECONDS);
        }
    }

    static final class ByPause {
        void waits() throws InterruptedException {
            Pause.of(Duration.ofSeconds(1));
        }
    }

    static final class ForAnEvent {
        boolean waits(CountDownLatch event) throws InterruptedException {
            return event.await(1, TimeUnit.SECONDS);
        }
    }
}
