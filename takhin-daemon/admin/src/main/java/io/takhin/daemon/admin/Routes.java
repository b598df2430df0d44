package io.takhin.daemon.admin;

import static io.takhin.common.security.Acl.Operation.ALTER;
import static io.takhin.common.security.Acl.Operation.ALTER_CONFIGS;
import static io.takhin.common.security.Acl.Operation.DELETE;
import static io.takhin.common.security.Acl.Operation.DESCRIBE;
import static io.takhin.common.security.Acl.Operation.DESCRIBE_CONFIGS;
import static io.takhin.common.security.Acl.Operation.READ;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClientList;
import io.takhin.common.admin.cluster.ClusterId;
import io.takhin.common.admin.group.ConsumerGroupList;
import io.takhin.common.admin.mirror.MirrorMethods;
import io.takhin.common.admin.schema.SchemaList;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.TopicNames;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.admin.access.AdminSecurity;
import io.takhin.daemon.admin.access.JoinHandlers;
import io.takhin.daemon.admin.access.OidcHandlers;
import io.takhin.daemon.admin.access.Permits;
import io.takhin.daemon.admin.access.TokenHandlers;
import io.takhin.daemon.admin.access.VisibleParts;
import io.takhin.daemon.admin.consequence.Consequences;
import io.takhin.daemon.admin.group.ConsumerGroupDeletions;
import io.takhin.daemon.admin.group.ConsumerGroupLagHandler;
import io.takhin.daemon.admin.group.ConsumerGroupMethods;
import io.takhin.daemon.admin.group.ConsumerGroupSeekHandler;
import io.takhin.daemon.admin.notify.WebhookHandlers;
import io.takhin.daemon.admin.security.AclHandlers;
import io.takhin.daemon.admin.security.AnonymousViews;
import io.takhin.daemon.admin.security.ClusterTlsHandlers;
import io.takhin.daemon.admin.security.QuotaHandlers;
import io.takhin.daemon.admin.security.UserHandlers;
import io.takhin.daemon.admin.stream.RecordReadHandler;
import io.takhin.daemon.admin.unary.RecordWriteHandler;
import io.takhin.daemon.admin.unary.TopicChangeHandlers;
import io.takhin.daemon.admin.unary.TopicDefaultsHandlers;
import io.takhin.daemon.admin.unary.TopicHandlers;
import io.takhin.daemon.admin.unary.TopicRestoreHandlers;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClientRegistry;
import io.takhin.daemon.port.ClusterAdmin;
import io.takhin.daemon.port.SchemaAdmin;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Maps each method to its handler and its permission check. */
final class Routes {

    private final Map<String, Route<?, ?>> byPath = new HashMap<>();

    private final AdminPorts ports;

    Routes(
            ClusterReports cluster,
            AdminPorts ports,
            NodeReportHandler reports,
            AdminSecurity security,
            AdminOptions options) {
        this.ports = ports;
        var groups = ports.groups();
        var rules = ports.rules();
        var quotas = security.quotas();
        add(AdminMethods.CLUSTER_INFO, (permits, _) -> permits.requireUser(), (request, call) -> cluster.info());
        add(
                AdminMethods.CLUSTER_ID,
                (_, _) -> {},
                (_, _) -> new ClusterId(ports.state().cluster().clusterId()));
        var visible = new VisibleParts(ports.state());
        add(
                AdminMethods.HEALTH,
                (permits, _) -> permits.requireUser(),
                (request, call) -> {
                    cluster.confirm(call.left().dividedBy(2));
                    return cluster.health();
                },
                visible::of);
        add(AdminMethods.HEALTH_ACKNOWLEDGE, cluster(ALTER), (request, call) -> reports.acknowledge(request));
        add(AdminMethods.METRICS, cluster(DESCRIBE), (request, call) -> reports.metrics(request), VisibleParts::of);
        add(AdminMethods.METRICS_HISTORY, cluster(DESCRIBE), (request, call) -> reports.history(request));
        add(AdminMethods.NODE_CONFIG, cluster(DESCRIBE_CONFIGS), (request, call) -> reports.config());
        add(AdminMethods.DEBUG_DUMP, cluster(ALTER), (request, call) -> reports.dump());
        add(
                AdminMethods.TOPIC_LIST,
                (permits, _) -> permits.requireUser(),
                whenReady(backend -> new TopicHandlers(backend, rules)::list),
                (permits, reply) -> reply.filter(topic -> permits.shows(topic.name())));
        add(
                AdminMethods.TOPIC_DESCRIBE,
                (permits, request) -> permits.requireTopic(DESCRIBE, request.name()),
                whenOpen(backend -> new TopicHandlers(backend, rules)::describe));
        add(
                AdminMethods.TOPIC_DEFINITIONS,
                (permits, request) -> permits.requireTopics(DESCRIBE, request.names()),
                whenReady(backend -> new TopicHandlers(backend, rules)::definitions));
        add(
                AdminMethods.TOPIC_CREATE,
                (permits, request) -> permits.requireTopicCreation(request.name()),
                whenOpen(backend -> new TopicChangeHandlers(backend, rules, quotas, consequences(backend))::create));
        add(
                AdminMethods.TOPIC_ALTER,
                (permits, request) -> {
                    permits.requireTopic(ALTER_CONFIGS, request.name());
                    if (request.replicationFactor() != null) {
                        // Changing the replication factor needs the same permission as a reassignment.
                        permits.requireCluster(ALTER);
                    }
                },
                whenOpen(backend -> new TopicChangeHandlers(backend, rules, quotas, consequences(backend))::alter));
        add(
                AdminMethods.TOPIC_ADD_PARTITIONS,
                (permits, request) -> permits.requireTopic(ALTER, request.name()),
                whenOpen(backend ->
                        new TopicChangeHandlers(backend, rules, quotas, consequences(backend))::addPartitions));
        add(
                AdminMethods.TOPIC_TRIM,
                (permits, request) -> permits.requireTopic(DELETE, request.name()),
                whenOpen(backend -> new TopicChangeHandlers(backend, rules, quotas, consequences(backend))::trim));
        add(
                AdminMethods.TOPIC_DELETE,
                (permits, request) -> permits.requireTopics(DELETE, request.names()),
                whenOpen(backend -> new TopicChangeHandlers(backend, rules, quotas, consequences(backend))::delete));
        add(
                AdminMethods.TOPIC_DEFAULTS,
                cluster(DESCRIBE_CONFIGS),
                whenReady(backend -> new TopicDefaultsHandlers(backend, rules, consequences(backend))::list));
        add(
                AdminMethods.TOPIC_SET_DEFAULTS,
                cluster(ALTER_CONFIGS),
                whenOpen(backend -> new TopicDefaultsHandlers(backend, rules, consequences(backend))::set));
        var records = new RecordReadHandler(options, ports, quotas);
        add(
                AdminMethods.RECORD_READ,
                (permits, request) -> permits.requireTopic(READ, request.topic()),
                whenReady(_ -> records));
        add(
                AdminMethods.RECORD_WRITE,
                (permits, request) -> permits.requireTopic(Acl.Operation.WRITE, request.topic()),
                whenReady(_ -> new RecordWriteHandler(ports, security)));
        add(
                AdminMethods.GROUP_LIST,
                (permits, request) -> {
                    permits.requireUser();
                    if (request.topic() != null) {
                        permits.requireTopic(DESCRIBE, request.topic());
                    }
                },
                whenReady(backend -> new ConsumerGroupMethods(backend, groups.get())::list),
                (permits, reply) -> new ConsumerGroupList.Reply(reply.groups().stream()
                        .filter(group -> permits.shows(ResourceType.GROUP, group.name()))
                        .toList()));
        add(
                AdminMethods.GROUP_DESCRIBE,
                (permits, request) -> permits.requireGroup(DESCRIBE, request.name()),
                whenReady(backend -> new ConsumerGroupMethods(backend, groups.get())::describe),
                VisibleParts::of);
        add(
                AdminMethods.GROUP_LAG,
                (permits, request) -> {
                    permits.requireGroup(DESCRIBE, request.name());
                    permits.requireTopics(DESCRIBE, request.topics());
                },
                whenReady(backend -> new ConsumerGroupLagHandler(backend, backend, groups.get())),
                VisibleParts::of);
        add(
                AdminMethods.GROUP_LAGS,
                (permits, request) -> {
                    permits.requireUser();
                    permits.requireTopics(DESCRIBE, request.topics());
                },
                whenReady(backend -> new ConsumerGroupLagHandler(backend, backend, groups.get())::ofAll),
                VisibleParts::of);
        add(
                AdminMethods.GROUP_LAG_HISTORY,
                (permits, request) -> permits.requireGroup(DESCRIBE, request.name()),
                (request, call) -> reports.lagHistory(request),
                VisibleParts::of);
        add(
                AdminMethods.TRANSACTION_LIST,
                (permits, _) -> permits.requireUser(),
                (request, call) -> call.result(ports.transactions().get()),
                VisibleParts::of);
        add(
                AdminMethods.GROUP_SEEK,
                (permits, request) -> {
                    permits.requireGroup(READ, request.name());
                    permits.requireTopics(DESCRIBE, request.topics());
                },
                whenReady(backend -> new ConsumerGroupSeekHandler(backend, backend, groups.get())));
        add(
                AdminMethods.GROUP_DELETE,
                (permits, request) -> request.names().forEach(group -> permits.requireGroup(DELETE, group)),
                whenReady(backend -> new ConsumerGroupDeletions(backend, groups.get())::delete));
        add(
                AdminMethods.GROUP_DELETE_OFFSETS,
                (permits, request) -> {
                    permits.requireGroup(DELETE, request.name());
                    permits.requireTopics(READ, request.topics());
                },
                whenReady(backend -> new ConsumerGroupDeletions(backend, groups.get())::deleteOffsets));
        add(
                AdminMethods.LEADER_SHOW,
                (permits, _) -> permits.requireUser(),
                whenOpen(backend -> (request, call) -> backend.admin().leaders()));
        add(AdminMethods.LEADER_TRANSFER, cluster(ALTER), operator(ClusterAdmin::transfer));
        add(AdminMethods.NODE_LIST, cluster(DESCRIBE), whenOpen(backend -> (request, call) -> {
            cluster.confirmMembers(call.left().dividedBy(2));
            return backend.admin().members();
        }));
        add(AdminMethods.NODE_ADD, cluster(ALTER), operator(ClusterAdmin::add));
        add(AdminMethods.NODE_MAKE_VOTER, cluster(ALTER), operator(ClusterAdmin::promote));
        add(AdminMethods.NODE_REMOVE, cluster(ALTER), operator(ClusterAdmin::remove));
        add(AdminMethods.NODE_SET_VOTERS, cluster(ALTER), operator(ClusterAdmin::setVoters));
        add(AdminMethods.NODE_DRAIN, cluster(ALTER), operator(ClusterAdmin::drain));
        add(
                AdminMethods.CLUSTER_VERIFY,
                cluster(DESCRIBE),
                whenOpen(backend -> (request, call) -> backend.admin().verify(call.left())),
                visible::of);
        add(AdminMethods.CLUSTER_UPGRADE, cluster(ALTER), operator(ClusterAdmin::upgrade));
        add(AdminMethods.CLUSTER_BALANCE, cluster(ALTER), operator(ClusterAdmin::balance));
        add(AdminMethods.CLUSTER_RECOVER, cluster(ALTER), operator(ClusterAdmin::recover));
        add(AdminMethods.CLUSTER_RECOVER_PARTITION, cluster(ALTER), operator(ClusterAdmin::salvage));
        add(AdminMethods.CLUSTER_EXAMINE_PARTITIONS, cluster(ALTER), operator(ClusterAdmin::examine));
        // The cut contains the password hashes. ALTER is enough, because it already allows making any user a superuser.
        add(
                AdminMethods.BACKUP_CUT,
                cluster(ALTER),
                whenOpen(_ -> (_, call) -> call.read(ports.cut().get())));
        add(
                AdminMethods.BACKUP_FIND,
                cluster(ALTER),
                whenOpen(_ -> (request, call) -> call.read(ports.findInBackup().apply(request))));
        var restores = new TopicRestoreHandlers(ports, options.consensus());
        add(AdminMethods.RESTORE_BEGIN, cluster(ALTER), whenReady(_ -> restores::begin));
        add(AdminMethods.RESTORE_OFFSETS, cluster(ALTER), whenReady(_ -> restores::offsets));
        add(AdminMethods.RESTORE_END, cluster(ALTER), whenReady(_ -> restores::end));
        add(AdminMethods.SNAPSHOT_CREATE, cluster(ALTER), operator(ClusterAdmin::snapshot));
        add(
                SecurityMethods.USER_LIST,
                cluster(DESCRIBE),
                whenReady(backend -> new UserHandlers(backend, security)::list));
        add(
                SecurityMethods.USER_PUT,
                (permits, request) -> {
                    boolean ownPassword = request.before() == UserPut.Before.EXISTING
                            && request.superuser() == null
                            && permits.is(request.name());
                    if (!ownPassword) {
                        permits.requireCluster(ALTER);
                    }
                },
                whenOpen(backend -> new UserHandlers(backend, security)::put));
        add(
                SecurityMethods.USER_DELETE,
                cluster(ALTER),
                whenOpen(backend -> new UserHandlers(backend, security)::delete));
        // Clients that log in have no permissions yet.
        add(SecurityMethods.LOGIN, (_, _) -> {}, whenReady(backend -> new TokenHandlers(backend, security)::login));
        add(SecurityMethods.OIDC_DESCRIBE, (_, _) -> {}, new OidcHandlers(security)::describe);
        add(SecurityMethods.OIDC_LOGIN, (_, _) -> {}, new OidcHandlers(security)::login);
        add(
                SecurityMethods.TOKEN_CREATE,
                cluster(ALTER),
                whenOpen(backend -> new TokenHandlers(backend, security)::create));
        add(
                SecurityMethods.TOKEN_LIST,
                cluster(DESCRIBE),
                whenReady(backend -> new TokenHandlers(backend, security)::list));
        add(
                SecurityMethods.TOKEN_REVOKE,
                (permits, request) -> {
                    // Users revoke their own tokens when they log out.
                    var token = ports.state().metadata().security().tokens().get(request.id());
                    if (token == null || !permits.is(token.user())) {
                        permits.requireCluster(ALTER);
                    }
                },
                whenOpen(backend -> new TokenHandlers(backend, security)::revoke));
        add(
                SecurityMethods.ACL_LIST,
                cluster(DESCRIBE),
                whenReady(backend -> new AclHandlers(backend, security.provider())::list));
        add(
                SecurityMethods.ACL_ALTER,
                cluster(ALTER),
                whenOpen(backend -> new AclHandlers(backend, security.provider())::alter));
        add(
                SecurityMethods.QUOTA_LIST,
                cluster(DESCRIBE_CONFIGS),
                whenReady(backend -> new QuotaHandlers(backend)::list));
        add(
                SecurityMethods.QUOTA_ALTER,
                cluster(ALTER_CONFIGS),
                whenOpen(backend -> new QuotaHandlers(backend)::alter));
        add(
                SecurityMethods.SECURITY_STATUS,
                (permits, _) -> permits.requireUser(),
                whenReady(backend -> new ClusterTlsHandlers(backend, security.certificates())::status),
                ClusterTlsHandlers::visible);
        add(SecurityMethods.ANONYMOUS_CLIENTS, cluster(DESCRIBE), (_, _) -> AnonymousViews.reply(security.anonymous()));
        add(
                SecurityMethods.CA_CREATE,
                cluster(ALTER),
                whenOpen(backend -> new ClusterTlsHandlers(backend, security.certificates())::createCa));
        add(
                SecurityMethods.NODE_TLS_REQUIRE,
                cluster(ALTER),
                whenOpen(backend -> new ClusterTlsHandlers(backend, security.certificates())::requireNodeTls));
        add(
                SecurityMethods.JOIN_TOKEN,
                cluster(ALTER),
                whenOpen(backend -> new JoinHandlers(backend, security)::createToken));
        // Authenticated by the token in the request.
        add(SecurityMethods.JOIN, (_, _) -> {}, whenOpen(backend -> new JoinHandlers(backend, security)::join));
        add(
                SecurityMethods.SECURITY_AUTHORIZE,
                (permits, request) -> {
                    permits.requireCluster(ALTER);
                    if (request.authorization() == Authorization.ENFORCE) {
                        permits.requireAccessWhenEnforced();
                    }
                },
                whenOpen(backend -> new AclHandlers(backend, security.provider())::authorize));
        addWebhooks();
        addClients(security.clients());
        addMirrors();
        addSchemas();
        for (var method : AdminMethods.all()) {
            if (!byPath.containsKey(method.path())) {
                throw new IllegalStateException("no handler for " + method.name());
            }
        }
    }

    /** A webhook makes nodes connect to any address, and gets the names of all topics and consumer groups. */
    private void addWebhooks() {
        add(AdminMethods.WEBHOOK_LIST, cluster(ALTER), whenReady(backend -> new WebhookHandlers(backend)::list));
        add(AdminMethods.WEBHOOK_SET, cluster(ALTER), whenReady(backend -> new WebhookHandlers(backend)::set));
        add(AdminMethods.WEBHOOK_DELETE, cluster(ALTER), whenReady(backend -> new WebhookHandlers(backend)::delete));
        add(AdminMethods.WEBHOOK_TEST, cluster(ALTER), whenReady(backend -> new WebhookHandlers(backend)::test));
    }

    private void addClients(ClientRegistry clients) {
        var handler = new ClientListHandler(ports.state(), clients, new NodeForwarding(ports.backend(), this));
        Rule<ClientList.Request> rule = (permits, request) -> {
            permits.requireCluster(DESCRIBE);
            if (request.topic() != null) {
                permits.requireTopic(DESCRIBE, request.topic());
            }
        };
        add(AdminMethods.CLIENT_LIST, rule, handler, VisibleParts::of);
    }

    /** A mirror creates topics and ACLs, and makes nodes connect to any address, so nearly all methods need ALTER. */
    private void addMirrors() {
        add(
                MirrorMethods.CHECK,
                cluster(ALTER),
                whenReady(_ -> (request, call) -> ports.mirrors().get().check(request, call.left())));
        add(
                MirrorMethods.CREATE,
                cluster(ALTER),
                whenReady(_ -> (request, call) -> ports.mirrors().get().create(request, call.left())));
        add(
                MirrorMethods.STATUS,
                cluster(DESCRIBE),
                whenReady(_ -> (request, call) -> ports.mirrors().get().status(request, call.left())));
        add(
                MirrorMethods.ALTER,
                cluster(ALTER),
                whenReady(_ -> (request, call) -> ports.mirrors().get().alter(request, call.left())));
        add(
                MirrorMethods.SYNC,
                cluster(ALTER),
                whenReady(_ -> (request, call) -> ports.mirrors().get().sync(request, call.left())));
        add(
                MirrorMethods.VERIFY,
                cluster(ALTER),
                whenReady(_ -> (request, call) -> ports.mirrors().get().verify(request, call.left())));
        add(
                MirrorMethods.PROMOTE,
                cluster(ALTER),
                whenReady(_ -> (request, call) -> ports.mirrors().get().promote(request, call.left())));
        add(
                MirrorMethods.DELETE,
                cluster(ALTER),
                whenReady(_ -> (request, call) -> ports.mirrors().get().delete(request, call.left())));
    }

    /** The registry checks the permissions on subjects, by the same rules as for its REST API. */
    private void addSchemas() {
        add(
                SchemaMethods.LIST,
                (permits, _) -> permits.requireAnySubject(),
                whenOpen(_ -> (request, call) -> ports.schemas()
                        .get()
                        .map(schemas -> schemas.list(request, call.caller()))
                        .orElseGet(this::noSubjects)));
        add(
                SchemaMethods.GET,
                (permits, _) -> permits.requireAnySubject(),
                withSchemas(schemas -> (request, call) -> schemas.get(request, call.caller())));
        add(
                SchemaMethods.CHECK,
                (permits, _) -> permits.requireAnySubject(),
                withSchemas(schemas -> (request, call) -> schemas.check(request, call.caller())));
        add(
                SchemaMethods.DIFF,
                (permits, _) -> permits.requireAnySubject(),
                withSchemas(schemas -> (request, call) -> schemas.diff(request, call.caller())));
        add(
                SchemaMethods.REGISTER,
                (permits, _) -> permits.requireAnySubject(),
                withSchemas(schemas -> (request, call) -> schemas.register(request, call.caller())));
        add(
                SchemaMethods.DELETE,
                (permits, _) -> permits.requireAnySubject(),
                withSchemas(schemas -> (request, call) -> schemas.delete(request, call.caller())));
        add(
                SchemaMethods.IMPORT,
                cluster(ALTER),
                withSchemas(schemas -> (request, _) -> schemas.importSchemas(request)));
    }

    /** An empty list would be false if other nodes serve the registry. */
    private SchemaList.Reply noSubjects() {
        if (ports.state()
                .metadata()
                .topic(TopicNames.SCHEMAS)
                .filter(TopicState::belongsToRegistry)
                .isPresent()) {
            throw TakhinException.of(
                            ErrorCode.REFUSED, "the cluster has schemas, but the schema registry is off on this node")
                    .withHint("see: takhin health");
        }
        return SchemaList.Reply.OFF;
    }

    private <Q extends Record, R extends Record> UnaryHandler<Q, R> withSchemas(
            Function<SchemaAdmin, UnaryHandler<Q, R>> handler) {
        return whenOpen(_ -> handler.apply(ports.schemas().get().orElseThrow(SchemaMethods::off)));
    }

    private Consequences consequences(Backend backend) {
        return new Consequences(
                backend,
                (topics, call) -> new ConsumerGroupLagHandler(
                                backend, backend, ports.groups().get())
                        .inTopics(topics, call),
                InstantSource.system());
    }

    /** Requires a permission on the cluster. */
    private static <Q> Rule<Q> cluster(Acl.Operation operation) {
        return (permits, _) -> permits.requireCluster(operation);
    }

    private interface OperatorRequest<Q, R> {
        R run(ClusterAdmin admin, Q request, Duration timeout);
    }

    private <Q extends Record, R extends Record> UnaryHandler<Q, R> operator(OperatorRequest<Q, R> handler) {
        return whenOpen(backend -> (request, call) -> handler.run(backend.admin(), request, call.left()));
    }

    /** A handler that is created for each request. While the backend opens, requests are refused. */
    private <Q extends Record, R extends Record> UnaryHandler<Q, R> whenOpen(
            Function<Backend, UnaryHandler<Q, R>> handler) {
        return (request, call) -> handler.apply(ports.backend().get()).handle(request, call);
    }

    /** Like {@link #whenOpen}, but also requires that the node is ready, because replies would be incomplete before. */
    private <Q extends Record, R extends Record> UnaryHandler<Q, R> whenReady(
            Function<Backend, UnaryHandler<Q, R>> handler) {
        return (request, call) -> {
            ReadyCheck.require(ports.state());
            return whenOpen(handler).handle(request, call);
        };
    }

    private <Q extends Record, R extends Record> void add(
            AdminMethod<Q, R> method, Rule<Q> rule, UnaryHandler<Q, R> handler) {
        add(method, rule, handler, (_, reply) -> reply);
    }

    private <Q extends Record, R extends Record> void add(
            AdminMethod<Q, R> method, Rule<Q> rule, UnaryHandler<Q, R> handler, ReplyFilter<R> filter) {
        byPath.put(method.path(), new Route<>(method, rule, handler, filter));
    }

    Optional<Route<?, ?>> at(String path) {
        return Optional.ofNullable(byPath.get(path));
    }

    /**
     * The route of a read-only method that other nodes can forward. Reading records is excluded: every node can serve
     * them itself, and only the node that a client has connected to can count them towards its quota.
     */
    Optional<Route<?, ?>> forwarded(String path) {
        return at(path).filter(route -> route.method().kind() == AdminMethod.Kind.READ
                && !route.method().equals(AdminMethods.RECORD_READ));
    }

    /** The permission check of a method; throws if the caller is not authorized. */
    @FunctionalInterface
    interface Rule<Q> {
        void check(Permits permits, Q request);
    }

    /** Removes what the caller may not see from a reply. */
    @FunctionalInterface
    interface ReplyFilter<R> {
        R apply(Permits permits, R reply);
    }

    /** A method with its permission check, its handler and the filter of its reply. */
    record Route<Q extends Record, R extends Record>(
            AdminMethod<Q, R> method, Rule<Q> rule, UnaryHandler<Q, R> handler, ReplyFilter<R> filter) {}
}
