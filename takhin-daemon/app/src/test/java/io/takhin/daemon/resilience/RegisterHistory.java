package io.takhin.daemon.resilience;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one writer wrote into a register and what readers read from it, with the times of calls and answers, and whether
 * that is linearizable. A write without an answer may take effect at any time after its call.
 */
final class RegisterHistory {

    private final List<Write> writes = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();

    /** A write; values are unique and writes don't overlap unless one has no answer. */
    record Write(long value, long calledNanos, long answeredNanos) {}

    /** A read. */
    record Read(int node, long value, long calledNanos, long answeredNanos) {}

    synchronized void written(long value, long calledNanos, Optional<Long> answeredNanos) {
        writes.add(new Write(value, calledNanos, answeredNanos.orElse(Long.MAX_VALUE)));
    }

    synchronized void read(Read read) {
        reads.add(read);
    }

    synchronized int reads() {
        return reads.size();
    }

    synchronized long acknowledgedWrites() {
        return writes.stream().filter(w -> w.answeredNanos != Long.MAX_VALUE).count();
    }

    /** The reads that no order of the calls explains. */
    synchronized List<String> problems() {
        var problems = new ArrayList<String>();
        var byValue = writes.stream().collect(Collectors.toMap(Write::value, Function.identity()));
        var newestRead = newest(
                reads.stream().filter(one -> byValue.containsKey(one.value)),
                Read::answeredNanos,
                one -> byValue.get(one.value).calledNanos);
        var newestWritten = newest(writes.stream(), Write::answeredNanos, Write::calledNanos);
        for (var read : reads) {
            var write = byValue.get(read.value);
            var written = newestWritten.lowerEntry(read.calledNanos);
            if (write == null || write.calledNanos > read.answeredNanos) {
                problems.add(read + " has a value that was not written yet");
            } else if (written != null && written.getValue() > write.answeredNanos) {
                problems.add(read + " has a value that was replaced before, " + write);
            } else {
                var before = newestRead.lowerEntry(read.calledNanos);
                if (before != null && before.getValue() > write.answeredNanos) {
                    problems.add(read + " is older than what was read before");
                }
            }
        }
        return problems;
    }

    /** By when calls ended: when the newest of their values until then was called to be written. */
    private static <T> NavigableMap<Long, Long> newest(
            Stream<T> calls, ToLongFunction<T> answered, ToLongFunction<T> written) {
        var newest = new TreeMap<Long, Long>();
        long calledNanos = Long.MIN_VALUE;
        for (var call : calls.sorted(Comparator.comparingLong(answered)).toList()) {
            calledNanos = Math.max(calledNanos, written.applyAsLong(call));
            newest.put(answered.applyAsLong(call), calledNanos);
        }
        return newest;
    }
}
