package io.takhin.daemon.cluster.node;

import io.takhin.raft.loss.RaftMeta;
import io.takhin.raft.peer.RecoveryEpoch;
import io.takhin.raft.snapshot.SnapshotDirectory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The ids of a cluster's Raft groups. They are derived from the cluster id, so every node knows them, and nodes of
 * different clusters have no group in common.
 */
public final class RaftGroupIds {

    /** The name of the metadata group in messages and directory names. */
    public static final String METADATA = "metadata";

    private static final Pattern DATA_NAME = Pattern.compile("data-[0-9]{1,9}");

    private final String clusterId;
    private final RecoveryEpoch epoch;
    private final List<Integer> hosted;
    private final UUID metadata;
    /** The number of each data group whose id has been computed so far, for the reverse lookup. */
    private final Map<UUID, Integer> numbers = new ConcurrentHashMap<>();

    /** The ids for a new cluster, whose nodes have all groups. */
    public RaftGroupIds(String clusterId, int dataGroups) {
        this(clusterId, dataGroups, RecoveryEpoch.FIRST);
    }

    /** The ids for a cluster whose nodes have all groups. */
    public RaftGroupIds(String clusterId, int dataGroups, RecoveryEpoch epoch) {
        this(clusterId, IntStream.range(0, dataGroups).boxed().toList(), epoch);
    }

    /**
     * The ids for a cluster. They change with each recovery, so that remaining nodes of the old cluster are not
     * accepted.
     *
     * @param hosted the numbers of the data groups that this node has at its start
     */
    public RaftGroupIds(String clusterId, List<Integer> hosted, RecoveryEpoch epoch) {
        this.clusterId = clusterId;
        this.epoch = epoch;
        this.metadata = derive(METADATA);
        this.hosted = List.copyOf(hosted);
        data();
    }

    /** The id of the metadata group. */
    public UUID metadata() {
        return metadata;
    }

    /** The epoch that the ids are derived from. */
    public RecoveryEpoch epoch() {
        return epoch;
    }

    /** The ids of the data groups that this node has at its start. */
    public List<UUID> data() {
        return hosted.stream().map(this::data).toList();
    }

    /** The id of the data group with this number. */
    public UUID data(int number) {
        var id = derive(dataName(number));
        numbers.put(id, number);
        return id;
    }

    /** All groups that this node has at its start, the metadata group first. */
    public Stream<UUID> all() {
        return Stream.concat(Stream.of(metadata), data().stream());
    }

    /** Whether the node knows this group of the cluster. */
    public boolean has(UUID id) {
        return id.equals(metadata) || numbers.containsKey(id);
    }

    /** The number of a data group, -1 for the metadata group and unknown ones. */
    public int number(UUID id) {
        return numbers.getOrDefault(id, -1);
    }

    /** The name of a group in messages and directory names. */
    public String name(UUID id) {
        return id.equals(metadata) ? METADATA : dataName(number(id));
    }

    /** The name of a data group in messages and directory names. */
    public static String dataName(int group) {
        return "data-" + group;
    }

    /** The inverse of {@link #dataName}; -1 for any other name. */
    public static int dataNumber(String name) {
        return DATA_NAME.matcher(name).matches() ? Integer.parseInt(name.substring(name.indexOf('-') + 1)) : -1;
    }

    /**
     * The id stored in the files of a node's Raft log. Unlike the id of the Raft group, it is unchanged by a recovery.
     */
    public int logId(UUID group, int nodeId) {
        return fileId(name(group) + "/" + nodeId) & RaftMeta.LOG_ID_MAX;
    }

    /** The snapshots of the Raft group with this name in a data directory. They outlast a recovery. */
    public SnapshotDirectory snapshots(Path data, String name) {
        return new SnapshotDirectory(data.resolve("snapshots").resolve(name), fileId(name));
    }

    private int fileId(String name) {
        return (int) UUID.nameUUIDFromBytes((clusterId + "/" + name).getBytes(StandardCharsets.UTF_8))
                .getLeastSignificantBits();
    }

    private UUID derive(String name) {
        var text = "takhin/" + clusterId + "/" + name
                + (epoch.number() == 0 ? "" : "/" + epoch.number() + "/" + epoch.survivors());
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }
}
