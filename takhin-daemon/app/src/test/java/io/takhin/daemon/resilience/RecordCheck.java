package io.takhin.daemon.resilience;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds what producers sent and were told against what a reader found. */
final class RecordCheck {

    private static final int PROBLEMS_MAX = 10;

    /** Orders the values of one producer, which are {@code name.generation:number}. */
    private static final Comparator<String> SENDING_ORDER = Comparator.<String>comparingInt(
                    value -> Integer.parseInt(value.substring(value.indexOf('.') + 1, value.indexOf(':'))))
            .thenComparingLong(RecordCheck::number);

    private final List<NumberedProducer> producers;
    private final List<List<String>> values;

    /** Takes producers that have ended, and the values by partition and offset. */
    RecordCheck(List<NumberedProducer> producers, List<List<String>> values) {
        this.producers = producers;
        this.values = values;
    }

    /** Whether the reader is behind each acknowledged record. */
    boolean readAll() {
        return producers.stream()
                .flatMap(producer -> producer.acknowledged().stream())
                .allMatch(this::isRead);
    }

    private boolean isRead(NumberedProducer.Acknowledged one) {
        var read = values.get(one.partition());
        return one.offsetKnown() ? one.offset() < read.size() : read.contains(one.value());
    }

    /** The first things that are wrong. */
    List<String> problems() {
        var problems = new ArrayList<String>();
        for (var producer : producers) {
            for (var one : producer.acknowledged()) {
                if (one.offsetKnown()) {
                    var found = values.get(one.partition()).get((int) one.offset());
                    if (!found.equals(one.value())) {
                        problems.add(one + " has " + found + " in its place");
                    }
                } else if (!isRead(one)) {
                    problems.add(one + " is not there");
                }
            }
        }
        return withDisorder(problems);
    }

    /**
     * The first things that are wrong with a compacted topic whose producer used this number of keys: of each key, the
     * last acknowledged record or a later one must be there.
     */
    List<String> compactedProblems(int keys) {
        var found = newest(values.stream().flatMap(partition -> List.copyOf(partition).stream()), keys);
        var problems = new ArrayList<String>();
        for (var producer : producers) {
            newest(producer.acknowledged().stream().map(NumberedProducer.Acknowledged::value), keys)
                    .forEach((key, value) -> {
                        if (!found.containsKey(key) || SENDING_ORDER.compare(found.get(key), value) < 0) {
                            problems.add("key " + key + " has " + found.get(key) + " instead of " + value);
                        }
                    });
        }
        return withDisorder(problems);
    }

    private static Map<Long, String> newest(Stream<String> values, int keys) {
        return values.collect(
                Collectors.toMap(value -> number(value) % keys, value -> value, BinaryOperator.maxBy(SENDING_ORDER)));
    }

    private static long number(String value) {
        return Long.parseLong(value.substring(value.indexOf(':') + 1));
    }

    /** Adds the records that are out of order, repeated or were never sent; returns the first problems. */
    private List<String> withDisorder(List<String> problems) {
        var sent = new HashSet<String>();
        producers.forEach(producer -> sent.addAll(producer.sent()));
        for (int partition = 0; partition < values.size(); partition++) {
            var last = new HashMap<String, Long>();
            for (var value : List.copyOf(values.get(partition))) {
                int colon = value.indexOf(':');
                long number = number(value);
                var before = last.put(value.substring(0, colon), number);
                if (!sent.contains(value)) {
                    problems.add(value + " was never sent");
                }
                // Numbers of one producer only grow, so none is there twice either.
                if (before != null && before >= number) {
                    problems.add(value + " comes after " + before + " in partition " + partition);
                }
            }
        }
        return problems.subList(0, Math.min(PROBLEMS_MAX, problems.size()));
    }

    /** The number of acknowledged records. */
    long acknowledged() {
        return producers.stream().mapToLong(one -> one.acknowledged().size()).sum();
    }

    @Override
    public String toString() {
        return acknowledged() + " of "
                + producers.stream().mapToLong(one -> one.sent().size()).sum() + " records acknowledged, "
                + producers.stream().mapToLong(one -> one.failures().size()).sum() + " failed";
    }
}
