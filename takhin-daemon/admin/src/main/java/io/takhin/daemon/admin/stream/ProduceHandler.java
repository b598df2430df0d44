package io.takhin.daemon.admin.stream;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.stream.Frame;
import io.takhin.common.admin.stream.ProduceMessage;
import io.takhin.common.admin.stream.ProduceOpen;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.security.Acl;
import io.takhin.daemon.admin.AdminOptions;
import io.takhin.daemon.admin.AdminPorts;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.admin.Requests;
import io.takhin.daemon.admin.TopicSummaries;
import io.takhin.daemon.admin.access.AdminSecurity;
import io.takhin.daemon.admin.access.Permits;
import io.takhin.daemon.admin.http.HttpExchange;
import io.takhin.daemon.admin.unary.TopicRestoreHandlers;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.ClientRegistry;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.log.ClientAppends;
import io.takhin.daemon.port.log.MirrorAppends;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens produce streams: resolves the topic and the producer id, and starts a session. */
record ProduceHandler(AdminOptions options, AdminPorts ports, ClientAppends appends, AdminSecurity security)
        implements Streams.StreamHandler {

    @Override
    public void serve(HttpExchange exchange, Supplier<Permits> permits) throws IOException {
        var call = Requests.call(exchange);
        var frames = new FrameSource(exchange);
        var open = Requests.json(frames.open(), ProduceOpen.class);
        if (open.restoredTopicId() != null) {
            restore(exchange, frames, open.restoredTopicId(), call, permits);
            return;
        }
        var access = new StreamAccess(permits, current -> current.requireTopic(Acl.Operation.WRITE, open.topic()));
        var topic = topic(TopicSummaries.requireName(open.topic()), call, permits);
        var caller = permits.get().caller();
        var target = Call.value(appends.to(caller, topic.name(), Optional.of(topic)), Applied.NO);
        var opened = new ProduceMessage.Opened(
                topic.id().toString(),
                topic.partitionCount(),
                producerId(open, call),
                0,
                Math.min(ports.rules().batchBytesMax(topic.configs()), Frame.BATCHES_BYTES_MAX),
                retentionMs(topic));
        try (var client = security.clients().connect(ClientRegistry.Identity.ofAdmin(caller, "produce"))) {
            new ProduceSession(
                            exchange,
                            access,
                            frame -> append(target, topic, frame, open.durable(), client),
                            frames,
                            options.memory(),
                            bytes -> security.quotas().delayAppend(caller, bytes))
                    .run(opened, ports.backend().get());
        }
    }

    private @Nullable Long retentionMs(TopicState topic) {
        var configs = new HashMap<String, String>();
        ports.rules().effective(topic.configs()).forEach(config -> configs.put(config.name(), config.value()));
        long ms = Long.parseLong(configs.getOrDefault("retention.ms", "-1").trim());
        boolean expires = ms >= 0
                && configs.getOrDefault("cleanup.policy", "").contains("delete")
                && !"LogAppendTime".equals(configs.get("message.timestamp.type"));
        return expires ? ms : null;
    }

    private static CompletableFuture<Outcome<Appended>> append(
            ClientAppends.ToTopic target,
            TopicState topic,
            Frame.Batches frame,
            boolean durable,
            ClientRegistry.Client client) {
        var batches = frame.batches().duplicate();
        return target.append(frame.partition(), frame.batches(), durable, false, null)
                .whenComplete((outcome, _) -> {
                    if (outcome instanceof Outcome.Done<Appended>) {
                        client.wrote(topic.id(), batches);
                    } else if (outcome instanceof Outcome.Rejected<Appended>(var rejection)) {
                        client.failed(rejection.message(), topic.id());
                    }
                });
    }

    /**
     * Serves a stream that restores a topic. Its batches can begin and end any transaction, so the permission to write
     * is not enough.
     */
    private void restore(
            HttpExchange exchange, FrameSource frames, String topicId, Call call, Supplier<Permits> permits)
            throws IOException {
        var access = new StreamAccess(permits, current -> current.requireCluster(Acl.Operation.ALTER));
        var topic = TopicRestoreHandlers.restored(ports, topicId, call);
        var target = new MirrorAppends(ports.records());
        new ProduceSession(
                        exchange,
                        access,
                        frame -> target.restore(topic.partition(frame.partition()), frame.batches()),
                        frames,
                        options.memory(),
                        _ -> 0)
                .run(
                        new ProduceMessage.Opened(
                                topicId, topic.partitionCount(), -1, 0, Frame.BATCHES_BYTES_MAX, null),
                        ports.backend().get());
    }

    private TopicState topic(String name, Call call, Supplier<Permits> permits) {
        var backend = ports.backend().get();
        var found = call.outcome(backend.topic(name, call.left()));
        if (options.autoCreate()
                && found instanceof Outcome.Rejected<TopicState>(Rejection(var reason, var message, var _))
                && reason == Rejection.Reason.UNKNOWN_TOPIC) {
            permits.get().requireTopicCreation(name);
            security.quotas().requireTopicChange(permits.get().caller(), 1);
            var wanted = new NewTopic(name, NewTopic.DEFAULT, NewTopic.DEFAULT, Map.of());
            var created = call.outcome(backend.createTopic(wanted, call.options(false)));
            if (!(created instanceof Outcome.Rejected<TopicState>)) {
                var applied = created instanceof Outcome.Done<TopicState> ? Applied.YES : Applied.UNKNOWN;
                security.audit()
                        .changed(permits.get().caller(), AdminMethods.TOPIC_CREATE.name(), List.of(name), applied);
            }
            // Another client may have created it meanwhile.
            return created instanceof Outcome.Rejected<TopicState>(Rejection(var why, var text, var _))
                            && why == Rejection.Reason.TOPIC_EXISTS
                    ? call.read(backend.topic(name, call.left()))
                    : Call.value(created, Applied.UNKNOWN);
        }
        return Call.value(found, Applied.NO);
    }

    private long producerId(ProduceOpen open, Call call) {
        var backend = ports.backend().get();
        var known = open.producerId();
        if (known == null) {
            return call.change(backend.allocateProducerIds(1)).first();
        }
        if (known < 0 || known >= backend.metadata().nextProducerId()) {
            throw TakhinException.of(ErrorCode.USAGE, "producer id " + known + " was never allocated");
        }
        return known;
    }
}
