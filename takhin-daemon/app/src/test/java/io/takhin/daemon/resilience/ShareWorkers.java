package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.kafka.ShareClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/**
 * Members of a share group that accept every record, and check the guarantee: a record whose acceptance was confirmed
 * before a poll began is not in that poll.
 */
final class ShareWorkers implements AutoCloseable {

    private final Set<String> delivered = ConcurrentHashMap.newKeySet();

    /** When the acceptance of each value was confirmed, in terms of {@link System#nanoTime}. */
    private final Map<String, Long> confirmed = new ConcurrentHashMap<>();

    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    ShareWorkers(String bootstrap, String group, String topic, int members) {
        this(bootstrap, Map.of(), group, topic, members);
    }

    /** The same with the settings of a login. */
    ShareWorkers(String bootstrap, Map<String, ?> login, String group, String topic, int members) {
        var settings = new HashMap<String, Object>(login);
        settings.put("max.poll.records", 50);
        for (int i = 0; i < members; i++) {
            threads.add(Thread.ofPlatform().start(() -> {
                try (var member = ShareClients.member(bootstrap, group, topic, settings)) {
                    while (!stopped) {
                        work(member);
                    }
                } catch (RuntimeException e) {
                    problems.add(e.toString());
                }
            }));
        }
    }

    private void work(KafkaShareConsumer<String, String> member) {
        long startNanos = System.nanoTime();
        var records = member.poll(Duration.ofMillis(200));
        for (var record : records) {
            delivered.add(record.value());
            if (confirmed.getOrDefault(record.value(), startNanos) - startNanos < 0) {
                problems.add(record.value() + " was delivered after it was accepted");
            }
            member.acknowledge(record);
        }
        member.commitSync().forEach((partition, error) -> {
            if (error.isEmpty()) {
                records.records(partition.topicPartition())
                        .forEach(record -> confirmed.putIfAbsent(record.value(), System.nanoTime()));
            }
        });
    }

    Set<String> delivered() {
        return delivered;
    }

    Set<String> confirmed() {
        return confirmed.keySet();
    }

    List<String> problems() {
        return problems.stream().limit(10).toList();
    }

    /** Waits until another acceptance is confirmed. */
    void awaitProgress(String when) {
        int before = confirmed.size();
        Polling.FAST.await("an accepted record " + when, () -> confirmed.size() > before || !problems.isEmpty());
        assertEquals(List.of(), problems());
    }

    @Override
    public void close() {
        stopped = true;
        for (var thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
