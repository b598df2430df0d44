package io.takhin.cli.formats;

import java.util.List;

/**
 * A record that takhin stores, or that nodes exchange. The admin RPC is part of the public names instead.
 *
 * @param name its name in the lists of releases, which stays when the class is renamed
 */
record Format(String name, Use use, Class<?> type) {

    /** What a reader does with a member that it does not know. */
    enum Use {
        /** It stops. */
        STORED,
        /** It refuses the request, or would carry out another one than was meant. */
        REQUEST,
        /** It ignores the member. */
        REPLY
    }

    static final List<Format> ALL = List.of(
            stored("metadata-entry", "MetadataCommand"),
            stored("metadata-snapshot", "MetadataGroup$Content"),
            stored("data-entry", "DataCommand"),
            stored("data-snapshot", "DataSnapshot"),
            stored("append-origin", "AppendOrigin"),
            stored("manifest-state", "LogOwner$State"),
            stored("command-log", "CommandFrame$Body"),
            stored("command-snapshot-header", "MetadataSnapshotFile$Header"),
            stored("command-snapshot-event", "MetadataEvent"),
            stored("producers-file", "ProducerSnapshot$Content"),
            stored("clean-file", "CleanMark"),
            stored("format-file", "DirectoryFormat$Content"),
            stored("node-file", "NodeIdentity"),
            stored("peers-file", "KnownIncarnations$Content"),
            stored("groups-file", "HostedDataGroups$Content"),
            stored("removed-file", "RemovedMark"),
            stored("restore-file", "UnfinishedRestore"),
            stored("logs-volume-file", "LogsVolume$Content"),
            stored("marker-file", "Marker"),
            stored("raft-meta-file", "RaftMeta"),
            stored("tls-identity-file", "NodeCertificates$Stored"),
            stored("oidc-keys-file", "StoredKeys$Content"),
            stored("backup-manifest", "backup.Manifest"),
            stored("backup-index", "BackupStore$Index"),
            stored("backup-marker", "WriterMarker"),
            stored("login-file", "LoginFiles$Entry"),
            stored("context-login-key", "ContextLogin$Key"),
            request("join-ticket", "JoinTicket"),
            request("frame-type", "PeerFrameType"),
            request("message-kind", "PeerMessage$Kind"),
            request("adapter", "PeerLink$Adapter"),
            request("query", "ReplicaQuery"),
            request("backup-request", "BackupRequest"),
            request("mirror-request", "MirrorRequest"),
            request("registry-request", "LeaderForwarding$Forwarded"),
            reply("greeting", "PeerHandshake$Greeting"),
            reply("welcome", "PeerHandshake$Welcome"),
            reply("admission", "PeerAdmission"),
            reply("status", "status.NodeStatus"),
            reply("command-reply", "CommandReply"),
            reply("log-report", "LogReport"),
            reply("snapshot-progress", "ReplicaQuery$SnapshotProgress"),
            reply("topic-sizes", "ReplicaQuery$Sizes"),
            reply("salvage-result", "SalvageResult"),
            reply("verify-applied", "ReplicaHashes$Applied"),
            reply("verify-hashes", "ReplicaHashes$Hashes"),
            reply("partition-extent", "PartitionQueryHandler$Extent"),
            reply("partition-offset", "OffsetAt"),
            reply("partition-producers", "PartitionQueryHandler$Producers"),
            reply("partition-value", "PartitionQueryHandler$Value"),
            reply("recovery-survey", "NodeSurvey"),
            reply("recovery-copies", "RecoveryAnswers$Copies"),
            reply("recovery-end-offsets", "RecoveryAnswers$EndOffsets"),
            reply("recovery-partitions", "RecoveryAnswers$Partitions"),
            reply("recovery-switched", "RecoveryAnswers$Switched"),
            reply("backup-offsets", "ConsistentCut$Offsets"),
            reply("backup-upload", "Upload$Result"),
            reply("backup-flushed", "BackupRequest$Flushed"),
            reply("backup-paused", "BackupRequest$Paused"),
            reply("backup-progress", "BackupRequest$Progress"),
            reply("mirror-aborted", "MirrorRequest$Aborted"),
            reply("mirror-report", "MirrorRequest$NodeReport"),
            reply("mirror-synced", "MirrorRequest$Synced"),
            reply("registry-response", "SchemaApi$Response"));

    private static Format stored(String name, String type) {
        return new Format(name, Use.STORED, MainClasses.named(type));
    }

    private static Format request(String name, String type) {
        return new Format(name, Use.REQUEST, MainClasses.named(type));
    }

    private static Format reply(String name, String type) {
        return new Format(name, Use.REPLY, MainClasses.named(type));
    }
}
