package io.takhin.daemon.admin;

import io.takhin.common.admin.cluster.BackupFind;
import io.takhin.common.admin.transaction.TransactionList;
import io.takhin.common.backup.write.Cut;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.MirrorAdmin;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.SchemaAdmin;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.log.DecompressionLimit;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The ports that the admin listener serves. It starts before the backend is open.
 *
 * @param state the cluster as this node knows it, also while the backend opens
 * @param backend the open backend; before that it throws NO_LEADER with the reason
 * @param records the records of the open backend; before that its methods throw NO_LEADER too
 * @param groups the consumer groups; throws NO_LEADER until the coordinators have started
 * @param transactions returns the open transactions that this node coordinates; throws NO_LEADER until the coordinators
 *     have started
 * @param cut makes a consistent cut for a backup; only called while the backend is open
 * @param findInBackup looks for records in the continuous backup; only called while the backend is open
 * @param rules validates topic configs
 * @param decompression checks batches before they are decompressed
 * @param mirrors the mirrors; throws NO_LEADER until they have started
 * @param schemas the built-in schema registry, empty if it is off; only called while the backend is open
 */
public record AdminPorts(
        ClusterState state,
        Supplier<Backend> backend,
        RecordBatches records,
        Supplier<ConsumerGroupAdmin> groups,
        Supplier<CompletableFuture<TransactionList.Reply>> transactions,
        Supplier<CompletableFuture<Outcome<Cut>>> cut,
        Function<BackupFind.Request, CompletableFuture<Outcome<BackupFind.Reply>>> findInBackup,
        TopicConfigRules rules,
        DecompressionLimit decompression,
        Supplier<MirrorAdmin> mirrors,
        Supplier<Optional<SchemaAdmin>> schemas) {}
