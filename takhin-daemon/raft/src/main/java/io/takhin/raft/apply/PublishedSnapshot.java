package io.takhin.raft.apply;

import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * A snapshot as published to Ratis, without files.
 *
 * @param termIndex the last entry in it
 */
record PublishedSnapshot(TermIndex termIndex) implements SnapshotInfo {

    @Override
    public TermIndex getTermIndex() {
        return termIndex;
    }

    @Override
    public long getTerm() {
        return termIndex.getTerm();
    }

    @Override
    public long getIndex() {
        return termIndex.getIndex();
    }

    @Override
    public List<FileInfo> getFiles() {
        return List.of();
    }
}
