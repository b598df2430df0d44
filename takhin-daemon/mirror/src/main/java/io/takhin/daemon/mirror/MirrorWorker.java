package io.takhin.daemon.mirror;

import io.takhin.common.config.HostPort;
import io.takhin.common.model.PartitionId;
import io.takhin.common.net.BandwidthLimit;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.Mirror;
import io.takhin.daemon.core.metadata.MirrorChange;
import io.takhin.daemon.core.metadata.MirrorStop;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.retry.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running mirror on this node. Its thread finds the source's leader of each partition that this node leads, assigns
 * the partitions to one {@link Fetcher} for each broker, and stores the stops that they find. Its other methods are
 * thread-safe.
 */
final class MirrorWorker implements Fetcher.Worker {

    private static final Logger LOG = LoggerFactory.getLogger(MirrorWorker.class);
    private static final long TICK_MS = 250;
    private static final long LAYOUT_MS = 5000;
    private static final int STOPS_MAX = 1000;

    /** A decision to stop a partition that is not stored yet, and the end offset of the copy that it applies to. */
    private record Found(MirrorStop stop, long end) {}

    private final Mirror started;
    private final MirrorPorts ports;
    private final SourceCluster source;
    private final MirroredProducers producers;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final BandwidthLimit limit = new BandwidthLimit(this::bytesPerSecond, closing);
    private final Map<PartitionId, PartitionLag> lags = new ConcurrentHashMap<>();
    private final Map<PartitionId, Found> found = new ConcurrentHashMap<>();
    private final AtomicBoolean outdated = new AtomicBoolean(true);
    private volatile Set<PartitionId> stopped = Set.of();
    private volatile int fetcherCount = 1;

    /** Only the worker's thread uses this and the following field. */
    private final Map<HostPort, Fetcher> fetchers = new HashMap<>();

    private long layoutMs;
    private final Retry lookups;

    MirrorWorker(Mirror mirror, MirrorPorts ports) {
        this.started = mirror;
        this.ports = ports;
        this.lookups = new Retry("look up the source of mirror " + mirror.name());
        this.producers = new MirroredProducers(ports);
        this.source = new SourceCluster(mirror, ports);
    }

    /**
     * Whether the mirror is not paused, and this worker was started with its current source settings and source cluster
     * id.
     */
    boolean serves(Mirror mirror) {
        return !mirror.paused()
                && mirror.source().equals(started.source())
                && mirror.sourceClusterId().equals(started.sourceClusterId());
    }

    void close() {
        closing.countDown();
        source.abort();
    }

    void run() {
        try (source) {
            do {
                try {
                    tick();
                } catch (RuntimeException e) {
                    failAll(lags.keySet(), e);
                }
            } while (!closing.await(TICK_MS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            fetchers.values().forEach(Fetcher::close);
        }
    }

    private Mirror current(MetadataImage image) {
        return image.control().mirror(started.name()).orElse(started);
    }

    private void tick() {
        storeStops();
        var image = ports.backend().metadata();
        var mirror = current(image);
        stopped = mirror.stopped();
        var led = image.topicsOf(mirror).stream()
                .flatMap(TopicState::partitions)
                .filter(id -> ports.leads(id) && !stopped.contains(id))
                .toList();
        boolean changed = !lags.keySet().equals(Set.copyOf(led));
        lags.keySet().retainAll(Set.copyOf(led));
        led.forEach(id -> lags.computeIfAbsent(id, _ -> new PartitionLag()));
        if (changed) {
            lookups.retryNow();
        }
        if (lookups.isDue()
                && (outdated.getAndSet(false) || changed || System.currentTimeMillis() - layoutMs > LAYOUT_MS)) {
            try {
                assign(image, led);
                layoutMs = System.currentTimeMillis();
                producers.review(lags.keySet());
                lookups.succeeded();
            } catch (IOException e) {
                if (closing.getCount() > 0) {
                    lookups.failed(e);
                }
                failAll(led, e);
            }
        }
    }

    private void failAll(Collection<PartitionId> partitions, Exception failure) {
        partitions.forEach(id -> lag(id).ifPresent(lag -> lag.failed(Notes.line(failure), System.currentTimeMillis())));
        sourceChanged();
    }

    private void assign(MetadataImage image, List<PartitionId> led) throws IOException {
        var byTopic = led.stream()
                .collect(Collectors.groupingBy(PartitionId::topicId, LinkedHashMap::new, Collectors.toList()));
        var topics = byTopic.keySet().stream()
                .flatMap(id -> image.topic(id).stream())
                .toList();
        var tasks = new HashMap<HostPort, List<CopyTask>>();
        if (!topics.isEmpty()) {
            var layout = source.layout(topics.stream().map(TopicState::name).toList());
            // Uses the source's configs: those of the copy are outdated after a pause or an outage, when they matter
            // most.
            var configs = SourceConfigs.of(source, layout.topics().values(), ports, new Notes());
            topics.forEach(topic -> route(
                    layout, topic, configs.get(topic.name()), byTopic.getOrDefault(topic.id(), List.of()), tasks));
        }
        for (var broker : List.copyOf(fetchers.keySet())) {
            if (!tasks.containsKey(broker)) {
                Objects.requireNonNull(fetchers.remove(broker)).close();
            }
        }
        fetcherCount = Math.max(1, tasks.size());
        tasks.forEach((broker, own) ->
                fetchers.computeIfAbsent(broker, _ -> start(broker, own)).assign(own));
    }

    private void route(
            SourceLayout layout,
            TopicState topic,
            @Nullable Map<String, String> sourceConfigs,
            List<PartitionId> partitions,
            Map<HostPort, List<CopyTask>> tasks) {
        long tombstoneMs = sourceConfigs == null || !ports.isCompacted(topic.withConfigs(sourceConfigs))
                ? CopyTask.NOT_COMPACTED
                : Math.min(tombstoneMs(sourceConfigs), tombstoneMs(topic.configs()));
        for (var id : partitions) {
            try {
                var original = layout.topic(topic.name());
                if (original.isSourceOf(topic)) {
                    var leader = original.leader(id.partition());
                    if (sourceConfigs == null) {
                        throw new IOException("the source does not show the configs of topic " + topic.name());
                    }
                    tasks.computeIfAbsent(leader.address(), _ -> new ArrayList<>())
                            .add(new CopyTask(id, original, leader.epoch(), tombstoneMs, lag(id).orElseThrow()));
                } else {
                    stop(
                            id,
                            -1,
                            new CopyRules.Stop(
                                    MirrorStop.Cause.RECREATED,
                                    "the topic was deleted and created again at the source"));
                }
            } catch (IOException e) {
                failAll(List.of(id), e);
            }
        }
    }

    private long tombstoneMs(Map<String, String> configs) {
        return Long.parseLong(ports.config(configs, TopicConfig.DELETE_RETENTION_MS_CONFIG));
    }

    private Fetcher start(HostPort broker, List<CopyTask> tasks) {
        var fetcher = new Fetcher(this, ports, new SourceCluster(started, ports), broker, tasks);
        Thread.ofPlatform()
                .daemon()
                .name("takhin-mirror-fetch-" + started.name())
                .start(fetcher::run);
        return fetcher;
    }

    /**
     * Stores the pending stops. Confirms the end of each copy first, because a deposed leader may have checked an
     * outdated end.
     */
    private void storeStops() {
        var all = found.values().stream().limit(STOPS_MAX).toList();
        try {
            var valid = new ArrayList<MirrorStop>();
            for (var each : all) {
                var id = each.stop.id();
                if (ports.backend().metadata().groupOf(id).isPresent() && (each.end < 0 || ports.end(id) == each.end)) {
                    valid.add(each.stop);
                }
            }
            if (!valid.isEmpty()) {
                MirrorPorts.done(ports.backend()
                        .changeMirror(new MirrorChange.Stop(started.name(), valid), ChangeOptions.DEFAULT));
                stopped = current(ports.backend().metadata()).stopped();
                LOG.atWarn()
                        .addKeyValue("mirror", started.name())
                        .addKeyValue("partitions", valid.size())
                        .addKeyValue("reason", valid.getFirst().text())
                        .log("Stopped copying partitions");
            }
            all.forEach(each -> found.remove(each.stop.id()));
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("Could not store stopped partitions; this will be retried");
        }
    }

    @Override
    public boolean copies(PartitionId id) {
        return !found.containsKey(id) && !stopped.contains(id) && lags.containsKey(id) && ports.leads(id);
    }

    /** What this node has observed as the leader of a partition; empty if it does not copy it. */
    Optional<PartitionLag> lag(PartitionId id) {
        return Optional.ofNullable(lags.get(id));
    }

    @Override
    public void stop(PartitionId id, long end, CopyRules.Stop stop) {
        found.putIfAbsent(
                id,
                new Found(new MirrorStop(id.topicId(), id.partition(), stop.cause(), Notes.line(stop.message())), end));
    }

    @Override
    public void sourceChanged() {
        outdated.set(true);
    }

    @Override
    public int fetcherCount() {
        return fetcherCount;
    }

    @Override
    public MirroredProducers producers() {
        return producers;
    }

    @Override
    public long bytesPerSecond() {
        return current(ports.backend().metadata()).settings().bytesPerSecond();
    }

    @Override
    public void throttle(long bytes) throws InterruptedException {
        limit.await(bytes);
    }
}
