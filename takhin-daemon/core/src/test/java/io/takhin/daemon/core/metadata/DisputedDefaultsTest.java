package io.takhin.daemon.core.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DisputedDefaultsTest {

    private MetadataImage image = MetadataImage.EMPTY;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, 50);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDisputeEndsOnlyByAgreementOrByAnAcknowledgement(int seed) {
        var random = new Random(seed);
        var members = new HashSet<Integer>();
        var running = new HashMap<Integer, Map<String, String>>();
        var parties = new HashMap<Integer, Map<String, String>>();
        for (int step = 0; step < 100; step++) {
            // When a node fails, leaves or starts, or an operator acknowledges
            int id = random.nextInt(5);
            switch (random.nextInt(6)) {
                case 0 -> running.remove(id);
                case 1 -> {
                    running.remove(id);
                    members.remove(id);
                    // A later node with this id is another party.
                    if (parties.containsKey(id)) {
                        parties.put(100 + step, parties.remove(id));
                    }
                }
                case 2 -> {
                    apply(new MetadataCommand.AlterNodeConfigs(
                            ClusterControl.DISPUTED_DEFAULTS, Map.of(), stored().ofFormerNodes(members::contains)));
                    parties.keySet().retainAll(members);
                }
                default -> {
                    members.add(id);
                    running.put(
                            id, Map.of("retention.ms", random.nextInt(4) == 0 ? "1" : "-1", "retention.bytes", "-1"));
                }
            }
            stored().recording(running, members::contains).ifPresent(this::apply);

            // Then
            parties.putAll(running);
            if (Set.copyOf(parties.values()).size() == 1) {
                parties.clear();
            }
            assertEquals(
                    parties.isEmpty() ? Set.of() : Set.of("retention.ms"),
                    stored().values().keySet());
            assertEquals(
                    List.of(),
                    stored().recording(running, members::contains).stream().toList());
            assertEquals(List.of(), image.control().nodeConfigs());
        }
    }

    private DisputedDefaults stored() {
        return DisputedDefaults.in(image.control());
    }

    private void apply(MetadataCommand.AlterNodeConfigs command) {
        image = image.with(
                assertInstanceOf(Decision.Accepted.class, ControlMachine.alterConfigs(image.control(), command))
                        .events());
    }
}
