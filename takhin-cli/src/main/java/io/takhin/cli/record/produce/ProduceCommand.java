package io.takhin.cli.record.produce;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.output.Text;
import io.takhin.cli.output.View;
import io.takhin.cli.record.Progress;
import io.takhin.cli.record.batch.Codec;
import io.takhin.cli.record.data.RecordReader;
import io.takhin.cli.record.format.Format;
import io.takhin.cli.record.format.FormatReader;
import io.takhin.cli.record.json.JsonlReader;
import io.takhin.cli.schema.Registries;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** {@code produce}. */
public record ProduceCommand(Clients clients) implements Command {

    private enum Acks {
        ALL,
        LEADER
    }

    private enum OnError {
        STOP,
        SKIP
    }

    private static final String JSONL = "jsonl";
    private static final Duration ACK_TIMEOUT = Duration.ofSeconds(30);
    private static final int SKIP_NOTES_MAX = 10;
    private static final long NS_PER_MS = 1_000_000;

    private static final Argument<Optional<String>> TOPIC = Argument.optional(
            "TOPIC", "the topic (default: each record names its own)", Completes.TOPIC, Values::topic);
    private static final Option<String> FORMAT = Option.value(
            "-f, --format",
            "FORMAT",
            "record format, or jsonl (default: " + Format.LINES + "); see: takhin format check --help",
            ProduceCommand::format,
            Format.LINES);
    private static final Option<List<Path>> FILE =
            Option.list("--file", "FILE", "read this file, - for standard input; repeatable", Path::of);
    private static final Option<Optional<String>> KEY =
            Option.value("-k, --key", "KEY", "the key of records without one", Values::text);
    private static final Option<List<Map.Entry<String, String>>> HEADER =
            Option.list("-H, --header", "NAME=VALUE", "add a header to each record; repeatable", Values::pair);
    private static final Option<Optional<Integer>> PARTITION = Option.value(
            "-p, --partition",
            "N",
            "the partition of all records (default: by key, as in Kafka's clients)",
            Values::count);
    private static final Option<Boolean> KEEP_PARTITION =
            Option.flag("--keep-partition", "use the partition in each record (jsonl; implied by a format with %p)");
    private static final Option<Boolean> ALLOW_EXPIRED = Option.flag(
            "--allow-expired", "also write records whose timestamps are older than the retention of their topic");
    private static final Option<Codec> COMPRESSION =
            Option.choice("--compression", "CODEC", "none, gzip, snappy, lz4 or zstd (default: none)", Codec.NONE);
    private static final Option<Acks> ACKS = Option.choice(
            "--acks",
            "WHEN",
            "all or leader (default: all). A cluster waits in both cases until a majority has synced the record; with"
                    + " leader, a standalone node with storage.flush: always does not wait for its disk",
            Acks.ALL);
    private static final Option<OnError> ON_ERROR = Option.choice(
            "--on-error", "WHAT", "at malformed input stop, or skip the record (default: stop)", OnError.STOP);
    private static final Option<Optional<Duration>> TIMEOUT = Option.value(
            "--timeout",
            "TIME",
            "deadline of the whole command (default: none, but 30s for each acknowledgement)",
            Values::positiveDuration);

    private static final View<ProduceSummary> VIEW = View.of(summary -> List.of(), (summary, wide) -> List.of());

    @Override
    public Description description() {
        return Description.of("produce", "write records to a topic")
                .details("Reads standard input or files as a stream, one value per line unless -f says otherwise."
                        + " Exits 0 only if every record was acknowledged.")
                .details("On a terminal it shows the partition and the offsets of the records.")
                .details("Malformed input stops it and names the record and the byte, exit 12; the records before it"
                        + " are written. --on-error skip ignores such records, and the exit code is 11. After a"
                        + " failure, the last line on standard error says how many records were written; -o json"
                        + " has the numbers for scripts.")
                .details("A record counts as malformed if its timestamp is older than the retention of its topic,"
                        + " which would delete it within minutes.")
                .details("After a lost connection it reconnects and retries what was in flight; no record is"
                        + " written twice. If it is unknown at the end whether some records were"
                        + " written, it exits 9 and says so.")
                .details("With --encode, values are JSON as takhin consume --decode prints it, and are written in"
                        + " Confluent's wire format: Avro, Protobuf, or JSON that its schema accepts. A record"
                        + " that does not match counts as malformed.")
                .arguments(TOPIC)
                .options(
                        FORMAT,
                        FILE,
                        KEY,
                        HEADER,
                        PARTITION,
                        KEEP_PARTITION,
                        ALLOW_EXPIRED,
                        COMPRESSION,
                        ACKS,
                        ON_ERROR,
                        TIMEOUT,
                        Encoding.ENCODE,
                        Encoding.VALUE_SCHEMA,
                        Encoding.KEY_SCHEMA,
                        Encoding.VALUE_MESSAGE,
                        Encoding.KEY_MESSAGE,
                        Registries.URL)
                .exits(
                        ExitCode.NOT_FOUND,
                        ExitCode.NO_LEADER,
                        ExitCode.PARTIAL,
                        ExitCode.BAD_DATA,
                        ExitCode.INTERRUPTED)
                .example("takhin produce orders < orders.txt", "a record per line")
                .example("echo 'k1 v1' | takhin produce orders -f '%k %v\\n'", "a key and a value")
                .example(
                        "takhin produce orders --encode < orders.jsonl",
                        "JSON lines, with the schema of subject orders-value")
                .example(
                        "takhin consume a -o jsonl --to end | takhin produce b -f jsonl --keep-partition",
                        "copy the records of a topic, each to the same partition")
                .output(ProduceSummary.class)
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var text = invocation.get(FORMAT);
        var format = text.equals(JSONL) ? Optional.<Format>empty() : Optional.of(Format.parse(text));
        var tally = new Tally();
        var timeout = invocation.globals().timeout();
        var delivery = new DeliverySettings(
                invocation.get(ACKS) == Acks.ALL, invocation.get(COMPRESSION), timeout.orElse(ACK_TIMEOUT));
        timeout.ifPresent(delivery::endWithin);
        var encoding = Encoding.of(invocation, clients, invocation.get(TOPIC));
        try (var client = clients.open(invocation.globals())) {
            var destination = new RecordAccumulator(
                    client,
                    delivery,
                    defaults(invocation, format, encoding),
                    tally,
                    invocation.console().clock());
            var reader = new InputReader(
                    reader(format),
                    encoding,
                    destination,
                    invocation.get(ON_ERROR) == OnError.SKIP,
                    skipNotes(invocation));
            boolean typed = isTyped(invocation);
            var in = invocation.console().in();
            var files = new InputFiles(
                    typed ? new TypedInput(in, invocation.console().err(), tally, invocation::note) : in,
                    invocation.get(FILE),
                    reader);
            var input = new Input(files::readAll, destination);
            var progress = new Progress(invocation, "produced", files.bytesTotal(), typed);
            boolean succeeded = false;
            try {
                destination.open();
                if (typed) {
                    invocation.note("one record per line; Ctrl-D ends");
                }
                new Production(input, destination, delivery, tally, progress).run();
                succeeded = tally.skipped() == 0;
            } finally {
                progress.end(tally.acked(), tally.ackedBytes(), true);
                if (invocation.console().attached().err()) {
                    tally.offsets().take().forEach(invocation::note);
                }
                close(invocation, tally, !input.isComplete(), progress.elapsedNs(), succeeded);
            }
        }
        if (tally.skipped() > 0) {
            throw new TakhinException(
                    AdminError.of(ErrorCode.PARTIAL, Text.count(tally.skipped(), "malformed record") + " skipped")
                            .withApplied(Applied.YES));
        }
    }

    private static boolean isTyped(Invocation invocation) {
        return invocation.console().canAsk() && invocation.get(FILE).isEmpty();
    }

    private static void close(Invocation invocation, Tally tally, boolean unread, long elapsedNs, boolean succeeded)
            throws IOException {
        if (!succeeded) {
            invocation.closeWith(tally.line(unread));
        }
        switch (invocation.globals().output()) {
            case TABLE, WIDE, NAME -> {}
            case JSON, JSONL, YAML ->
                invocation.print(
                        VIEW,
                        new ProduceSummary(
                                tally.acked(),
                                tally.failed(),
                                tally.unknown(),
                                tally.skipped(),
                                unread,
                                tally.ackedBytes(),
                                elapsedNs / NS_PER_MS));
        }
    }

    private static RecordAccumulator.Defaults defaults(
            Invocation invocation, Optional<Format> format, Encoding encoding) {
        boolean keep = invocation.get(KEEP_PARTITION)
                || format.map(Format::namesPartition).orElse(false);
        if (keep && invocation.get(PARTITION).isPresent()) {
            throw TakhinException.of(ErrorCode.USAGE, "--partition and --keep-partition exclude each other");
        }
        return new RecordAccumulator.Defaults(
                invocation.get(TOPIC),
                invocation.get(PARTITION),
                keep,
                false,
                invocation.get(ALLOW_EXPIRED),
                invocation.get(KEY).map(key -> encoding.defaultKey(key.getBytes(StandardCharsets.UTF_8))),
                invocation.get(HEADER).stream()
                        .map(header -> Map.entry(
                                header.getKey().getBytes(StandardCharsets.UTF_8),
                                header.getValue().getBytes(StandardCharsets.UTF_8)))
                        .toList());
    }

    private static RecordReader reader(Optional<Format> format) {
        return format.<RecordReader>map(FormatReader::new).orElseGet(JsonlReader::new);
    }

    /** Reports only the first malformed records individually; there may be thousands. */
    private static Consumer<String> skipNotes(Invocation invocation) {
        var count = new AtomicInteger();
        return note -> {
            int number = count.incrementAndGet();
            if (number <= SKIP_NOTES_MAX) {
                invocation.note(number < SKIP_NOTES_MAX ? note : note + "; further malformed records are only counted");
            }
        };
    }

    private static String format(String text) {
        if (!text.equals(JSONL)) {
            Format.parse(text).problemForReading().ifPresent(problem -> {
                throw new IllegalArgumentException(problem);
            });
        }
        return text;
    }
}
