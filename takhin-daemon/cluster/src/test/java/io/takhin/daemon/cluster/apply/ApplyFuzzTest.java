package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.metadata.HeapMetadataStore;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Commits almost valid entries: no exception escapes, and replicas stay equal. {@code -Dtakhin.fuzz.entries=N} sets
 * their number, {@code -Dtakhin.seed=N} the seed.
 */
@Timeout(value = 4, unit = TimeUnit.HOURS)
class ApplyFuzzTest {

    private static final int ENTRIES = Integer.getInteger("takhin.fuzz.entries", 1000);
    private static final long SEED = Long.getLong("takhin.seed", 1);
    /** Keeps the state from growing without bound. */
    private static final int ROUND = 500;

    private final EntryMutator mutator = new EntryMutator(new Random(SEED));

    @Test
    void samplesHaveEveryKindOfCommand() {
        assertEquals(kinds(MetadataCommand.class), kindsOf(SampleEntries.metadata()));
        assertEquals(kinds(DataCommand.class), kindsOf(SampleEntries.data()));
    }

    private static List<String> kinds(Class<?> sealed) {
        return Arrays.stream(sealed.getPermittedSubclasses())
                .map(Class::getSimpleName)
                .sorted()
                .toList();
    }

    private static List<String> kindsOf(List<?> commands) {
        return commands.stream()
                .map(command -> command.getClass().getSimpleName())
                .distinct()
                .sorted()
                .collect(Collectors.toList());
    }

    @Test
    void metadataReplicasStayEqual() {
        var samples = SampleEntries.metadata().stream()
                .map(command -> SampleEntries.bytes(MetadataGroup.toBytes(command)))
                .toList();
        for (int done = 0; done < ENTRIES; done += ROUND) {
            var one = metadata();
            var other = metadata();
            for (int n = 0; n < ROUND; n++) {
                var entry = next(samples, n);
                var index = n;
                var reply = apply(entry, () -> one.apply(1, index, ByteBuffer.wrap(entry)));
                assertArrayEquals(
                        reply, apply(entry, () -> other.apply(1, index, ByteBuffer.wrap(entry))), text(entry));
                one.problem(ByteBuffer.wrap(entry));
            }
            assertEquals(one.newest().image(), other.newest().image(), () -> "seed " + SEED);
            var loaded = metadata();
            loaded.load(ROUND, one.capture().body());
            assertEquals(one.newest().image(), loaded.newest().image(), () -> "a snapshot, seed " + SEED);
        }
    }

    private static MetadataGroup metadata() {
        return new MetadataGroup(new HeapMetadataStore(), new KafkaTopicConfigRules(Map.of()), new RecordedFaults());
    }

    @Test
    void dataReplicasStayEqual() {
        var samples =
                SampleEntries.dataEntries().stream().map(SampleEntries::bytes).toList();
        for (int done = 0; done < ENTRIES; done += ROUND) {
            var one = DataGroupImage.empty(0);
            var other = DataGroupImage.empty(0);
            for (int n = 0; n < ROUND; n++) {
                var entry = next(samples, n);
                var from = one;
                var index = n;
                var applied = apply(entry, () -> DataMachine.apply(from, 1, index, ByteBuffer.wrap(entry)));
                if (applied != null) {
                    one = applied.image();
                    other = DataMachine.apply(other, 1, n, ByteBuffer.wrap(entry))
                            .image();
                }
                assertEquals(one, other, text(entry));
            }
            var loaded = DataSnapshot.of(one).image();
            assertEquals(one, loaded, () -> "a snapshot, seed " + SEED);
        }
    }

    /** First all samples, to create some state, then modified ones mixed with valid ones. */
    private byte[] next(List<byte[]> samples, int number) {
        var sample = samples.get(number % samples.size());
        return number < samples.size() - 1 || number % 10 == 0 ? sample : mutator.mutate(sample);
    }

    private static <T> T apply(byte[] entry, java.util.function.Supplier<T> applying) {
        try {
            return applying.get();
        } catch (UnsupportedLevelException e) {
            // A node of this release stops at such an entry.
            return null;
        } catch (RuntimeException | StackOverflowError e) {
            throw new AssertionError(text(entry), e);
        }
    }

    private static String text(byte[] entry) {
        return "seed " + SEED + ", entry "
                + Stream.of(SampleEntries.text(ByteBuffer.wrap(entry)))
                        .map(text -> text.substring(0, Math.min(400, text.length())))
                        .collect(Collectors.joining());
    }
}
