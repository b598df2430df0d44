package io.takhin.common.config;

import io.takhin.common.json.Doc;

/** The configuration of a daemon, one record per section. */
@Doc("The configuration of a daemon.")
public record Configuration(
        @Doc("Identity and data directory of this node.") NodeConfig node,
        @Doc("The listener for Kafka clients.") KafkaConfig kafka,
        @Doc("Consumer groups of Kafka clients.") ConsumerGroupsConfig groups,
        @Doc("Transactions of Kafka clients.") TransactionsConfig transactions,
        @Doc("The listener for the admin RPC.") AdminConfig admin,
        @Doc("The web UI, which the admin listener serves.") WebUiConfig ui,
        @Doc("The built-in schema registry.") SchemaRegistryConfig schemaRegistry,
        @Doc("The listener for health probes.") ProbesConfig probes,
        @Doc("Consensus.") RaftConfig raft,
        @Doc("TLS between the nodes of a cluster.") SecurityConfig security,

        @Doc("Logins with tokens of an identity provider (OpenID Connect).")
        OidcConfig oidc,

        @Doc("Defaults for topics.") TopicsConfig topics,
        @Doc("Storage of records.") StorageConfig storage,

        @Doc("Continuous backups in an object store.") BackupConfig backup,

        @Doc("Limits for load; requests over a limit are refused.")
        LimitsConfig limits,

        @Doc("The daemon's log.") LoggingConfig logging) {}
