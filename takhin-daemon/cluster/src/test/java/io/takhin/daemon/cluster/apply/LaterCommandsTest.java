package io.takhin.daemon.cluster.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LaterCommandsTest {

    @Test
    void omitsADeletionThatIsRefused() {
        // Given
        var plain = new TopicId(7, 1);
        var guarded = new TopicId(7, 2);
        var later = new LaterCommands(MetadataImage.EMPTY);
        SampleEntries.metadata().stream()
                .filter(command -> command instanceof MetadataCommand.FormatCluster
                        || command instanceof MetadataCommand.RaiseFeatureLevel)
                .forEach(later::add);
        later.add(new MetadataCommand.CreateTopic(plain, "plain", 1, 1, Map.of(), 5, null));
        later.add(new MetadataCommand.CreateTopic(
                guarded, "guarded", 1, 1, Map.of("deletion.protection", "true"), 5, null));

        // When
        later.add(new MetadataCommand.DeleteTopic(plain));
        later.add(new MetadataCommand.DeleteTopic(guarded));

        // Then
        assertEquals(Set.of(plain), later.deleted());
    }
}
