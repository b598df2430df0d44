package io.takhin.daemon.resilience;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Collects how long clients waited and what happened meanwhile. Its report has the longest stall of each client under
 * each kind of fault, and for those beyond the goal of 2 s the events, the load of the machine and the nodes' log
 * lines. Thread-safe.
 */
final class Stalls {

    private static final Duration NOTED_MIN = Duration.ofMillis(500);
    private static final Duration GOAL = Duration.ofSeconds(2);
    private static final String NONE = "none";
    private static final int LINES_MAX = 80;
    private static final int LINE_CHARS_MAX = 260;
    private static final String MESSAGE = "\"message\":";
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(Z|[+-]\\d\\d:\\d\\d)");

    private final List<Stall> stalls = new ArrayList<>();
    private final List<Event> events = new ArrayList<>();

    private record Stall(String client, String subject, Instant start, Instant end, String load) {
        Duration length() {
            return Duration.between(start, end);
        }
    }

    /** The beginning of a fault of this kind, or of a time with {@link #NONE}; with an empty kind, anything else. */
    private record Event(Instant at, String kind, String what) {}

    /** Notes that a client has waited for something since a {@link System#nanoTime}. */
    synchronized void waited(String client, String subject, long sinceNanos) {
        var length = Duration.ofNanos(System.nanoTime() - sinceNanos);
        if (length.compareTo(NOTED_MIN) < 0) {
            return;
        }
        var end = Instant.now();
        var last = stalls.isEmpty() ? null : stalls.getLast();
        // Many records wait for the same thing.
        if (last == null
                || !last.client.equals(client)
                || last.length().compareTo(length) < 0
                || last.end.isBefore(end.minus(length))) {
            stalls.add(new Stall(client, subject, end.minus(length), end, pressure("cpu") + ", " + pressure("io")));
        }
    }

    /** The share of the last 10 s in which some process of the machine waited for a resource, as Linux reports it. */
    private static String pressure(String resource) {
        try {
            var line = Files.readAllLines(Path.of("/proc/pressure", resource)).getFirst();
            return resource + " " + line.substring(line.indexOf('=') + 1, line.indexOf(" avg60")) + " %";
        } catch (IOException e) {
            return resource + " unknown";
        }
    }

    /** Notes the beginning of a fault. */
    synchronized void fault(Faults.Kind kind, String what) {
        add(new Event(Instant.now(), kind.name(), what));
    }

    /** Notes that the last fault has no effect any more. */
    synchronized void recovered() {
        add(new Event(Instant.now(), NONE, "all nodes are ready"));
    }

    /** Notes anything else that may explain a stall. */
    synchronized void event(String what) {
        add(new Event(Instant.now(), "", what));
    }

    private void add(Event event) {
        events.add(event);
        System.out.println(event.at + " " + event.what);
    }

    /**
     * The kind of the last fault that began before the middle of a stall, since a request may precede its fault. None
     * if all nodes were ready again before the stall.
     */
    private String cause(Stall stall) {
        var middle = stall.start.plus(stall.length().dividedBy(2));
        return events.reversed().stream()
                .filter(event ->
                        !event.kind.isEmpty() && event.at.isBefore(event.kind.equals(NONE) ? stall.start : middle))
                .map(Event::kind)
                .findFirst()
                .orElse(NONE);
    }

    private Collection<Stall> longest() {
        return stalls.stream()
                .collect(Collectors.toMap(
                        stall -> cause(stall) + " " + stall.client,
                        stall -> stall,
                        BinaryOperator.maxBy(Comparator.comparing(Stall::length)),
                        TreeMap::new))
                .values();
    }

    /** The longest stall of each client under each kind of fault, in Markdown. Waits below 0.5 s are omitted. */
    synchronized String table() {
        var text = new StringBuilder(
                "| fault | times | who waited | longest, s | for | from | pressure |\n|---|---|---|---|---|---|---|\n");
        for (var stall : longest()) {
            var kind = cause(stall);
            text.append("| %s | %s | %s | %.1f | %s | %s | %s |%n"
                    .formatted(
                            kind,
                            kind.equals(NONE)
                                    ? ""
                                    : events.stream()
                                            .filter(event -> event.kind.equals(kind))
                                            .count(),
                            stall.client,
                            stall.length().toMillis() / 1000.0,
                            stall.subject,
                            stall.start,
                            stall.load));
        }
        return text.toString();
    }

    /**
     * Replaces the files in {@code target} by the report, and the logs and outputs of the nodes in a cluster's
     * directory.
     */
    synchronized void write(String title, Path directory, Path target) throws IOException {
        try (var earlier = Files.newDirectoryStream(Files.createDirectories(target));
                var files = Files.newDirectoryStream(directory, "node-*.{log,out}")) {
            for (var file : earlier) {
                Files.delete(file);
            }
            for (var file : files) {
                Files.copy(file, target.resolve(file.getFileName()));
            }
        }
        Files.writeString(target.resolve("report.md"), title + "\n\n" + table() + evidence(directory));
    }

    /** What happened around the stalls of the table that exceed the goal. */
    private String evidence(Path directory) throws IOException {
        var timeline = new ArrayList<>(events);
        try (var logs = Files.newDirectoryStream(directory, "node-*.log")) {
            for (var log : logs) {
                Files.readAllLines(log).forEach(line -> logged(log, line).ifPresent(timeline::add));
            }
        }
        timeline.sort(Comparator.comparing(Event::at));
        var text = new StringBuilder();
        for (var stall : longest()) {
            if (stall.length().compareTo(GOAL) > 0) {
                text.append("%n## %s, %s: %d ms for %s%n%n```%n"
                        .formatted(cause(stall), stall.client, stall.length().toMillis(), stall.subject));
                var before = events.stream()
                        .filter(event -> event.at.isBefore(stall.start.minus(GOAL)))
                        .toList();
                var during = timeline.stream()
                        .filter(event -> !event.at.isBefore(stall.start.minus(GOAL)) && event.at.isBefore(stall.end));
                Stream.concat(before.stream().skip(Math.max(0, before.size() - 4)), during.limit(LINES_MAX))
                        .forEach(event -> text.append("%+8.3f %s%n"
                                .formatted(
                                        Duration.between(stall.start, event.at).toMillis() / 1000.0, event.what)));
                text.append("```\n");
            }
        }
        return text.toString();
    }

    private static Optional<Event> logged(Path log, String line) {
        var time = TIME.matcher(line);
        if (!time.find() || !line.contains(MESSAGE)) {
            return Optional.empty();
        }
        // The lines are JSON, whose message is followed by its values.
        var what = log.getFileName() + " "
                + line.substring(line.indexOf(MESSAGE) + MESSAGE.length())
                        .replace("\"", "")
                        .replace("}", "");
        return Optional.of(new Event(
                OffsetDateTime.parse(time.group()).toInstant(),
                "",
                what.substring(0, Math.min(what.length(), LINE_CHARS_MAX))));
    }
}
