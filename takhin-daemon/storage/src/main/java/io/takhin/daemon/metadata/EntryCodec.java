package io.takhin.daemon.metadata;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.Generation;
import io.takhin.daemon.core.metadata.Generations;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.MirrorLink;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes topics as entries of the map. Sizes in bytes; {@code n × x} is a list with its length in n bytes.
 *
 * <pre>
 * key    'T' | topic id: 16
 * value  version: 1 | created at, ms: 8 | replication factor: 4 | name | configs: 4 × (name | value) | runs: 4 × run
 *        | generations: 4 × generation | version 2: assigned: 4 × assigned
 * text   length: 4 | UTF-8
 * run    first group: 4 | wraps at: 4 | partitions: 4
 * generation data group: 4 | first partition: 4 | last partition: 4 | number: 4 | epoch base: 4
 *            | if recovered: recoveries: 4 × leader epoch: 4
 * assigned   partition: varint, as the difference to the previous one | nodes: varint × node id: varint
 * </pre>
 *
 * <p>Version 2 is used for topics with a replica assignment. It lists only partitions that have one.
 *
 * <p>Partitions are assigned to the data groups in turn. So the group numbers are runs that increase by one and wrap to
 * 0, and a topic of any size usually has a single run of 12 bytes.
 */
final class EntryCodec {

    private static final byte TOPIC = 'T';
    private static final int KEY_BYTES = 17;
    private static final int PLAIN = 1;
    private static final int ASSIGNED = 2;

    /** Added to the version of a mirrored topic, whose entry ends with the mirror's name and the id at the source. */
    private static final int MIRRORED = 0x40;

    /** Added to the version of a topic of which a partition was recovered. */
    private static final int RECOVERED = 0x20;

    private EntryCodec() {}

    static byte[] key(TopicId id) {
        return ByteBuffer.allocate(KEY_BYTES)
                .put(TOPIC)
                .putLong(id.mostSignificantBits())
                .putLong(id.leastSignificantBits())
                .array();
    }

    static byte[] value(TopicState topic) {
        var bytes = new ByteArrayOutputStream(128);
        try (var out = new DataOutputStream(bytes)) {
            var link = topic.mirror();
            boolean recovered = topic.generations().hasRecovery();
            out.writeByte((topic.assigned().isEmpty() ? PLAIN : ASSIGNED)
                    | (link == null ? 0 : MIRRORED)
                    | (recovered ? RECOVERED : 0));
            out.writeLong(topic.createdAtMs());
            out.writeInt(topic.replicationFactor());
            writeText(out, topic.name());
            out.writeInt(topic.configs().size());
            for (var config : topic.configs().entrySet()) {
                writeText(out, config.getKey());
                writeText(out, config.getValue());
            }
            var runs = DataGroupSequence.of(topic.groups());
            out.writeInt(runs.size());
            for (var run : runs) {
                out.writeInt(run.first());
                out.writeInt(run.wrapsAt());
                out.writeInt(run.count());
            }
            writeGenerations(out, topic.generations(), recovered);
            if (!topic.assigned().isEmpty()) {
                AssignmentCodec.write(out, topic.assigned());
            }
            if (link != null) {
                writeText(out, link.mirror());
                writeText(out, link.sourceTopicId());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * Decodes an entry.
     *
     * @throws IOException if {@link #value} did not write it
     */
    static TopicState topic(byte[] key, byte[] value) throws IOException {
        if (key.length != KEY_BYTES || key[0] != TOPIC) {
            throw new IOException("an entry has an unknown key");
        }
        var keyBuffer = ByteBuffer.wrap(key, 1, KEY_BYTES - 1);
        var id = new TopicId(keyBuffer.getLong(), keyBuffer.getLong());
        try (var in = new DataInputStream(new ByteArrayInputStream(value))) {
            int first = in.readUnsignedByte();
            int version = first & ~(MIRRORED | RECOVERED);
            if (version != PLAIN && version != ASSIGNED) {
                throw new IOException("topic " + id + " has the unknown version " + first);
            }
            long createdAtMs = in.readLong();
            int replicationFactor = in.readInt();
            var name = readText(in);
            var configs = readConfigs(in);
            var groups = readGroups(in);
            var generations = readGenerations(in, (first & RECOVERED) != 0);
            var assignment = version == ASSIGNED ? AssignmentCodec.read(in, groups.size()) : ReplicaAssignment.NONE;
            var link = (first & MIRRORED) == 0 ? null : new MirrorLink(readText(in), readText(in));
            if (in.available() > 0) {
                throw new IOException("topic " + id + " has unexpected bytes at its end");
            }
            return new TopicState(
                    id, name, groups, replicationFactor, configs, createdAtMs, assignment, link, generations);
        }
    }

    private static SortedMap<String, String> readConfigs(DataInputStream in) throws IOException {
        var configs = new TreeMap<String, String>();
        for (int left = in.readInt(); left > 0; left--) {
            configs.put(readText(in), readText(in));
        }
        return configs;
    }

    private static List<Integer> readGroups(DataInputStream in) throws IOException {
        var groups = new ArrayList<Integer>();
        for (int left = in.readInt(); left > 0; left--) {
            var run = new DataGroupSequence(in.readInt(), in.readInt(), in.readInt());
            if (run.count() < 1 || groups.size() + (long) run.count() > MetadataMachine.PARTITIONS_MAX) {
                throw new IOException("invalid run of " + run.count() + " partitions after " + groups.size());
            }
            run.addTo(groups);
        }
        return groups;
    }

    private static void writeGenerations(DataOutputStream out, Generations all, boolean recovered) throws IOException {
        out.writeInt(all.runs().size());
        for (var run : all.runs()) {
            var generation = run.generation();
            var values = new ArrayList<>(
                    List.of(run.group(), run.first(), run.last(), generation.number(), generation.epochBase()));
            if (recovered) {
                values.add(generation.recoveries().size());
                values.addAll(generation.recoveries());
            }
            for (int value : values) {
                out.writeInt(value);
            }
        }
    }

    private static List<Integer> readRecoveries(DataInputStream in) throws IOException {
        var epochs = new ArrayList<Integer>();
        for (int left = in.readInt(); left > 0; left--) {
            epochs.add(in.readInt());
        }
        return epochs;
    }

    private static Generations readGenerations(DataInputStream in, boolean recovered) throws IOException {
        var runs = new ArrayList<Generations.Run>();
        for (int left = in.readInt(); left > 0; left--) {
            runs.add(new Generations.Run(
                    in.readInt(),
                    in.readInt(),
                    in.readInt(),
                    new Generation(in.readInt(), in.readInt(), recovered ? readRecoveries(in) : List.of())));
        }
        return new Generations(runs);
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String readText(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new IOException("invalid text of " + length + " bytes, but " + in.available() + " are left");
        }
        return new String(in.readNBytes(length), StandardCharsets.UTF_8);
    }
}
