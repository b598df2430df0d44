package io.takhin.daemon.mirror;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What becomes of each broker and topic config of Kafka 2.8 to 4.4 when applications move here. A test checks that none
 * is missing. Pure.
 */
final class KafkaConfigTable {

    private KafkaConfigTable() {}

    /** How a config is treated. */
    enum Rule {
        /**
         * A topic config that decides which records stay or are accepted. It is copied even if the topic only inherits
         * it from the source's defaults.
         */
        ALWAYS,
        /** A topic config that is copied if it is set on the topic. It is reported if this cluster refuses it. */
        IF_SET,
        /** A broker config that acts through the topic config of which it is the default. */
        TOPIC_DEFAULT,
        /** The config is reported if its value is lower in this cluster than at the source. */
        AT_LEAST,
        /** The config is reported if its value is higher in this cluster than at the source. */
        AT_MOST,
        /** The config is reported if its value differs between this cluster and the source. */
        EQUAL,
        /** The config is reported if it is enabled only at the source. */
        ENABLED,
        /**
         * The config has no counterpart in this cluster, and is reported if the source does not have Kafka's default.
         */
        IF_CHANGED,
        /** The config does not change what a client may do, or can only forbid what this cluster allows. */
        NONE
    }

    /**
     * Configs with the same treatment.
     *
     * @param advice the name of this cluster's setting, or for {@link Rule#IF_CHANGED} how this cluster behaves
     */
    record Row(Rule rule, Pattern names, String advice) {}

    private static final String LOGINS = "set up the same logins and names of users here, see docs/guides/users.md";

    private static final List<Row> TOPIC = List.of(
            row(Rule.ALWAYS, """
                cleanup.policy retention.(ms|bytes) delete.retention.ms (min|max).compaction.lag.ms compression.type
                max.message.bytes max.decompressed.message.bytes message.timestamp.(type|before.max.ms|after.max.ms)
                """),
            row(Rule.IF_SET, """
                segment.(bytes|ms|jitter.ms|index.bytes) internal.segment.bytes index.interval.bytes preallocate
                compression.*.level file.delete.delay.ms flush.(messages|ms) min.cleanable.dirty.ratio
                min.insync.replicas unclean.leader.election.enable errors.deadletterqueue.group.enable
                local.retention.*
                """),
            // Throttled replicas name brokers of the source, old formats are converted, this cluster has no tiered
            // storage, and message.timestamp.difference.max.ms is translated.
            row(Rule.NONE, """
                *.throttled.replicas message.format.version message.downconversion.enable remote.*
                message.timestamp.difference.max.ms
                """));

    /** The first matching row counts. */
    private static final List<Row> BROKER = List.of(
            row(Rule.ENABLED, "auto.create.topics.enable", "topics.autoCreate"),
            row(Rule.EQUAL, "num.partitions", "topics.partitions"),
            row(Rule.AT_LEAST, "socket.request.max.bytes", "kafka.maxRequestBytes"),
            row(Rule.AT_LEAST, "max.connections", "kafka.maxConnections"),
            row(Rule.AT_LEAST, "max.connections.per.ip", "kafka.maxConnectionsPerAddress"),
            row(Rule.AT_LEAST, "connections.max.idle.ms", "kafka.idleTimeout"),
            row(Rule.AT_LEAST, "group(|.consumer|.share|.streams).max.size", "groups.maxSize"),
            row(Rule.AT_MOST, "group.min.session.timeout.ms", "groups.minSessionTimeout"),
            row(Rule.AT_LEAST, "group.max.session.timeout.ms", "groups.maxSessionTimeout"),
            row(Rule.AT_LEAST, "group.(consumer|share|streams).session.timeout.ms", "groups.sessionTimeout"),
            row(Rule.AT_LEAST, "offsets.retention.minutes", "groups.offsetsRetention"),
            row(Rule.AT_LEAST, "offset.metadata.max.bytes", "groups.maxOffsetMetadataBytes"),
            row(Rule.AT_LEAST, "group.share.record.lock.duration.ms", "groups.shareLockDuration"),
            row(Rule.EQUAL, "group.share.delivery.count.limit", "groups.shareDeliveryLimit"),
            row(Rule.AT_LEAST, "group.share.partition.max.record.locks", "groups.shareMaxLocks"),
            row(Rule.EQUAL, "errors.deadletterqueue.topic.name.prefix", "groups.deadLetterPrefix"),
            row(Rule.ENABLED, "errors.deadletterqueue.auto.create.topics.enable", "groups.deadLetterAutoCreate"),
            row(Rule.AT_LEAST, "transaction.max.timeout.ms", "storage.maxTransactionTimeout"),
            row(Rule.AT_LEAST, "transactional.id.expiration.ms", "transactions.idExpiration"),
            row(Rule.AT_LEAST, "producer.id.expiration.ms", "storage.producerIdExpiry"),
            row(Rule.IF_CHANGED, "max.connections.per.ip.overrides", "all addresses have the same limit here"),
            row(Rule.IF_CHANGED, "delete.topic.enable", "protect topics here with deletion.protection=true"),
            row(Rule.IF_CHANGED, "quota.(consumer|producer).default", "use takhin quota here"),
            row(Rule.IF_CHANGED, "transaction.two.phase.commit.enable", "two-phase commits are refused here"),
            row(Rule.IF_CHANGED, "transaction.partition.verification.enable", "transactions are always verified here"),
            row(Rule.IF_CHANGED, "delegation.token.*", "there are no delegation tokens here"),
            row(Rule.IF_CHANGED, "remote.log.storage.system.enable", "all records are on the nodes' disks here"),
            row(Rule.IF_CHANGED, "log.cleaner.enable", "topics with cleanup.policy=compact are always compacted here"),
            row(Rule.IF_CHANGED, "unstable.*.versions.enable", "only stable APIs are served here"),
            row(
                    Rule.IF_CHANGED,
                    "allow.everyone.if.no.acl.found",
                    "everything needs an ACL here, once they are enforced"),
            row(Rule.IF_CHANGED, "super.users", "create them here with takhin user create --super"),
            row(Rule.IF_CHANGED, "sasl.kerberos.*", "there is no Kerberos here"),
            row(
                    Rule.IF_CHANGED,
                    "sasl.oauthbearer.(expected.*|jwks.endpoint.url|sub.claim.name)",
                    "see docs/guides/oidc.md; such users are User:oidc:NAME here, so they need other ACLs"),
            row(Rule.IF_CHANGED, """
                authorizer.class.name principal.builder.class sasl.enabled.mechanisms sasl.server.max.receive.size
                sasl.server.callback.handler.class ssl.client.auth ssl.principal.mapping.rules
                """, LOGINS),
            row(
                    Rule.IF_CHANGED,
                    "ssl.(cipher.suites|enabled.protocols)",
                    "clients need TLS 1.2 or 1.3 with the JDK's cipher suites here"),
            row(Rule.IF_CHANGED, """
                (alter.config|create.topic).policy.class.name client.quota.callback.class group.*.assignors
                group.streams.topology.description.plugin.class
                """, "there are no plugins here"),
            row(Rule.IF_CHANGED, """
                group.(consumer|share|streams).(min|max).* group.streams.num.(standby|warmup).replicas
                group.streams.(acceptable.recovery.lag|rack.aware.assignment.tags)
                """, "it can't be set for all groups here; check the configs of each"),
            row(
                    Rule.TOPIC_DEFAULT,
                    "log.message.timestamp.(difference|after).max.ms",
                    "the default of message.timestamp.after.max.ms, one hour unless takhin topic set-defaults changes"
                            + " it"),
            row(Rule.TOPIC_DEFAULT, """
                message.max.bytes max.decompressed.message.bytes compression.type log.cleanup.policy
                log.retention.(bytes|hours|minutes|ms) log.message.timestamp.*
                log.cleaner.(delete.retention.ms|min.compaction.lag.ms|max.compaction.lag.ms)
                """, "the defaults of takhin topic set-defaults"),
            // Limits that only divide a response, forbid more than here, or change the timing.
            row(Rule.NONE, """
                fetch.max.bytes max.request.partition.size.limit max.incremental.fetch.session.cache.slots
                max.connection.creation.rate connections.max.reauth.ms connection.failed.authentication.delay.ms
                queued.max.* *quota.window.* telemetry.max.bytes min.insync.replicas group.share.enable
                group.consumer.migration.policy group.*.interval.ms group.*initial.rebalance.delay.ms
                """),
            // Addresses, replication, controllers and the brokers' own logins.
            row(Rule.NONE, """
                advertised.* host.name port listeners listener.security.protocol.map early.start.listeners
                control.plane.listener.name inter.broker.* broker.* node.id reserved.broker.max.id process.roles
                controller.* controlled.shutdown.* metadata.* internal.metadata.* zookeeper.* replica.*
                default.replication.factor auto.leader.rebalance.enable leader.imbalance.* unclean.leader.election.*
                eligible.leader.replicas.enable initial.broker.registration.timeout.ms request.timeout.ms
                server.max.startup.time.ms security.* ssl.* sasl.* password.encoder.* config.providers
                socket.(connection.*|listen.backlog.size|*.buffer.bytes)
                """),
            // Storage, threads, the coordinators' logs and metrics.
            row(Rule.NONE, """
                log.(cleaner|flush|index|local|remote|roll|segment).* log.dir* cordoned.log.dirs log.preallocate
                log.initial.task.delay.ms log.message.(downconversion.enable|format.version) compression.*.level
                remote.* follower.fetch.last.tiered.offset.enable *.threads* num.replica.fetchers *.purgatory.*
                *.(check|cleanup).interval.ms offsets.(commit|load|topic).* transaction.state.log.*
                add.partitions.to.txn.* (group|share).coordinator.* group.*.assignor.offload.enable
                group.share.(dlq.manager|persister).class.name metric* kafka.metrics.* auto.include.jmx.reporter
                """));

    private static Row row(Rule rule, String names) {
        return row(rule, names, "");
    }

    /** Names are separated by white space; they have * for any text, and (a|b) for alternatives. */
    private static Row row(Rule rule, String names, String advice) {
        return new Row(
                rule,
                Pattern.compile(
                        names.strip().replace(".", "\\.").replace("*", ".*").replaceAll("\\s+", "|")),
                advice);
    }

    /** Empty for a config that Apache Kafka does not have. */
    static Optional<Row> ofTopic(String name) {
        return find(TOPIC, name);
    }

    /** Empty for a config that Apache Kafka does not have. */
    static Optional<Row> ofBroker(String name) {
        return find(BROKER, name);
    }

    private static Optional<Row> find(List<Row> rows, String name) {
        // The source chooses the name, and the time to match it grows with the square of its length.
        var shortened = Notes.line(name);
        return rows.stream()
                .filter(row -> row.names.matcher(shortened).matches())
                .findFirst();
    }
}
