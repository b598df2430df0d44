package org.apache.ratis.server.impl;

import java.lang.reflect.Field;
import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;

/** Handles what Ratis 3.3.1 keeps of earlier configurations. Thread-safe. */
@NullMarked
public final class Configurations {

    private static final Field MANAGER = field(ServerState.class, "configurationManager");
    private static final Field BY_INDEX = field(ConfigurationManager.class, "configurations");

    private Configurations() {}

    /**
     * Removes old configurations from the heap, where each term would leave one until the process ends. Keeps those in
     * the log, and the last one before it, to which a truncation may return.
     */
    public static void forgetPurged(RaftServer.Division division) {
        long start = division.getRaftLog().getStartIndex();
        var manager = get(MANAGER, ((RaftServerImpl) division).getState());
        @SuppressWarnings("unchecked") // OriginalsTest fails if that class changes.
        var byIndex = (NavigableMap<Long, ?>) get(BY_INDEX, manager);
        synchronized (manager) {
            var last = byIndex.lowerKey(start);
            if (last != null) {
                byIndex.headMap(last).clear();
            }
        }
    }

    /**
     * The nodes to which a leader still sends entries although they have left its configuration. A leader that is
     * elected in a joint configuration begins its term with the new one, and Ratis 3.3.1 keeps the appenders of the old
     * members until that term ends. A node that is being added is not among them.
     */
    public static Set<RaftPeerId> formerFollowers(RaftServer.Division division) {
        var server = (RaftServerImpl) division;
        return server.getRole().getLeaderState().stream()
                .flatMap(LeaderStateImpl::getLogAppenders)
                .map(appender -> (FollowerInfoImpl) appender.getFollower())
                // Ratis marks a new node as caught up only after it has entered the configuration.
                .filter(FollowerInfoImpl::isCaughtUp)
                .map(FollowerInfoImpl::getId)
                .filter(id -> server.getRaftConf().getPeer(id, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) == null)
                .collect(Collectors.toSet());
    }

    private static Field field(Class<?> type, String name) {
        try {
            var field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object get(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
