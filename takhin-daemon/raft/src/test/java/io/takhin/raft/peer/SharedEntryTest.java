package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.raft.EntryChecksum;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/**
 * Generates the histories that are hardest to tell apart: after a fork both have the same terms and equal commands at
 * the same indexes, as the probes of an idle cluster cause them.
 */
class SharedEntryTest {

    private static final int ENTRIES = 20;

    @Test
    void aFollowerFindsADifferenceExactlyIfItHasACommandOfAnotherHistory() throws IOException {
        long seed = Long.getLong("takhin.seed", 1);
        var random = new Random(seed);
        int differences = 0;
        for (int run = 0; run < 5_000; run++) {
            // Given
            long shape = random.nextLong();
            var leader = history(shape, ENTRIES);
            var follower = history(shape, random.nextInt(ENTRIES + 1)).subList(0, 1 + random.nextInt(ENTRIES));
            int first = 1 + random.nextInt(Math.min(follower.size(), ENTRIES - 1));
            int end = first + 1 + random.nextInt(ENTRIES - first);
            var request = AppendEntriesRequestProto.newBuilder()
                    .setPreviousLog(TermIndexProto.newBuilder()
                            .setTerm(leader.get(first - 1).getTerm())
                            .setIndex(first - 1))
                    .addAllEntries(leader.subList(first, end))
                    .build();

            // When
            var sent = SharedEntry.withPrevious(request, index -> leader.get((int) index));
            boolean found = SharedEntry.of(sent, follower.size() - 1)
                    .filter(shared -> shared.contradicts(
                            EntryChecksum.of(follower.get((int) shared.at().index()))))
                    .isPresent();

            // Then
            int common = Math.min(end, follower.size());
            assertEquals(!leader.subList(0, common).equals(follower.subList(0, common)), found, "seed " + seed);
            differences += found ? 1 : 0;
        }
        assertTrue(differences > 500, differences + " differences");
    }

    /** A log in which another process has proposed the commands from the index {@code fork} on. */
    private static List<LogEntryProto> history(long shape, int fork) {
        var random = new Random(shape);
        var entries = new ArrayList<LogEntryProto>();
        long term = 1;
        for (int index = 0; index < ENTRIES; index++) {
            var entry = LogEntryProto.newBuilder().setIndex(index);
            if (random.nextBoolean()) {
                entry.setTerm(++term).setConfigurationEntry(RaftConfigurationProto.getDefaultInstance());
            } else {
                entry.setTerm(term)
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setClientId(ByteString.copyFromUtf8(index < fork ? "first" : "second"))
                                .setLogData(ByteString.copyFromUtf8("probe")));
            }
            entries.add(entry.build());
        }
        return entries;
    }
}
