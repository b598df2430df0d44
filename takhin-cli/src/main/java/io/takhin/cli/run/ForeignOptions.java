package io.takhin.cli.run;

import java.util.List;
import java.util.Optional;

/**
 * The options that users of kcat, rpk, etcdctl, Kafka's scripts and earlier releases would type, and what to type
 * instead.
 */
final class ForeignOptions {
    /**
     * One piece of advice.
     *
     * @param commands a regular expression for the names of commands
     * @param options the foreign options, separated by spaces
     */
    record Advice(String commands, String options, String text) {}

    private static final String ANY = ".*";

    /** The first match counts. */
    static final List<Advice> ALL = List.of(
            new Advice(
                    "consume", "--from-beginning", "omit it: consume starts at the first record, unless it has --from"),
            new Advice("consume", "--max-messages --num -c", "use --count N"),
            new Advice("consume", "--offset", "use --from OFFSET"),
            new Advice("consume", "-e --exit --exit-on-end", "use --to end"),
            new Advice("consume", "--timeout-ms", "use --timeout 10s, or with --group --idle 10s"),
            new Advice("consume", "--partitions", "use --partition N, once for each"),
            new Advice(
                    "consume", "--isolation-level --read-committed", "use --isolation committed, which is the default"),
            new Advice("consume", "-J --json", "use --output jsonl"),
            new Advice("consume", "-G", "use --group GROUP"),
            new Advice("consume", "-Z", "to tell tombstones from empty values, use --output jsonl"),
            new Advice(
                    "consume",
                    "-K --property --formatter-property --print-key",
                    "to print keys, use --format '%k\\t%v\\n'"),
            new Advice("consume", "-C --follow", "omit it: consume follows new records, unless it has --to"),
            new Advice("consume", "--use-schema-registry -s", "use --decode"),
            new Advice(
                    "produce",
                    "-Z --tombstone",
                    "to write a tombstone, use --format jsonl with the line {\"key\":\"KEY\",\"value\":null}"),
            new Advice(
                    "produce", "-K --property --reader-property --parse-key", "to read keys, use --format '%k:%v\\n'"),
            new Advice("produce", "-z --compression-codec", "use --compression CODEC"),
            new Advice("produce", "--request-required-acks", "use --acks all"),
            new Advice("produce", "-l", "use --file FILE"),
            new Advice("produce", "-P", "omit it"),
            new Advice(
                    "produce|consume|redrive|topic (create|describe|alter|add-partitions|trim|delete)",
                    "-t --topic",
                    "name the topic as an argument, without an option"),
            new Advice(
                    "group (describe|lag|seek|delete|delete-offsets)",
                    "-g --group",
                    "name the group as an argument, without an option"),
            new Advice(
                    "group (describe|lag)",
                    "--all-groups --all",
                    "for all groups, run takhin group lag without a name"),
            new Advice("group seek", "--to-earliest", "use --to start"),
            new Advice("group seek", "--to-latest", "use --to end"),
            new Advice(
                    "group seek",
                    "--to-offset --to-datetime --by-duration",
                    "use --to with an offset, a time, or -5m for five minutes ago"),
            new Advice(
                    "group seek",
                    "--execute --all-topics",
                    "omit it: that is the default; --dry-run only shows the offsets"),
            new Advice("group (seek|lag|delete-offsets)", "--topics", "use --topic TOPIC, once for each"),
            new Advice("group delete", "-t --topic", "for the offsets in one topic, run takhin group delete-offsets"),
            new Advice("topic (create|alter)", "--replicas", "use --replication-factor N"),
            new Advice(
                    "topic (create|alter|set-defaults)",
                    "--add-config --topic-config --set",
                    "use --config NAME=VALUE, once for each"),
            new Advice("topic (alter|set-defaults)", "--delete-config --delete", "use --remove NAME"),
            new Advice("topic alter", "--partitions -p", "run takhin topic add-partitions"),
            new Advice(
                    "topic add-partitions",
                    "--partitions --num -n -p",
                    "use --total N, the number of partitions afterwards"),
            new Advice("topic trim", "--offset", "use --to OFFSET"),
            new Advice("user (create|alter)", "--superuser", "use --super"),
            new Advice("user (create|passwd)|login", "--password", "use --password-file FILE, or omit it to be asked"),
            new Advice(
                    "health", "--accept-defaults", "omit it: takhin topic set-defaults changes the defaults of topics"),
            new Advice(
                    "init", "--cluster-id", "omit it: a new cluster gets a random id, which takhin cluster info shows"),
            new Advice("webhook set", "--url", "use --url-file FILE, or omit it to be asked"),
            new Advice(
                    ANY,
                    "--brokers --bootstrap-server --broker-list --endpoints",
                    "use --bootstrap with the admin address, whose port is 7070 by default"),
            new Advice(ANY, "--profile", "use --context NAME"),
            new Advice(
                    ANY,
                    "--command-config --consumer.config --producer.config",
                    "log in with takhin login, or choose a cluster with --context"),
            new Advice(ANY, "--write-out --json", "use --output json"),
            new Advice(ANY, "--no-confirm --assume-yes", "use --yes"));

    private ForeignOptions() {}

    /** What to do instead of an option that a command does not have. */
    static Optional<String> advice(String command, String option) {
        return ALL.stream()
                .filter(advice -> command.matches(advice.commands)
                        && List.of(advice.options.split(" ")).contains(option))
                .map(Advice::text)
                .findFirst();
    }
}
