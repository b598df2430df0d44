package io.takhin.cli.reference;

import static io.takhin.cli.reference.Roff.bold;
import static io.takhin.cli.reference.Roff.italic;

import io.takhin.cli.command.Catalogue;
import io.takhin.cli.command.ExitCode;
import java.util.List;

/** takhin(1). */
final class ProgramPage {

    private final Catalogue catalogue;

    ProgramPage(Catalogue catalogue) {
        this.catalogue = catalogue;
    }

    String text() {
        var roff = new Roff("TAKHIN", 1);
        roff.name("takhin", "a replicated log that one person can operate");
        roff.section("SYNOPSIS")
                .line(bold("takhin") + " " + italic("COMMAND") + " [" + italic("OPTIONS") + "] [" + italic("ARGUMENTS")
                        + "]");
        description(roff);
        commands(roff);
        roff.section("OPTIONS")
                .paragraph(
                        "Every command accepts these options, before or after its name. A flag overrides its variable,"
                                + " which overrides the current context, which overrides the default; \"takhin config"
                                + " explain\" prints every value with its origin.");
        CommandPages.globals(roff);
        output(roff);
        CommandPages.exits(roff, List.of(ExitCode.values()));
        roff.paragraph(
                "With -o json or yaml, the result of a command that changes something has the member changed: false"
                        + " if everything was already as requested. With --dry-run it says what a real run would do."
                        + " \"takhin mirror sync\" lacks it, because a mirror makes the same changes by itself.");
        roff.paragraph("With -o json an error is a line of JSON on standard error: code, message, retryable, applied"
                + " (no, yes or unknown) and an optional hint. applied says whether anything was changed.");
        environment(roff);
        files(roff);
        examples(roff);
        roff.section("SEE ALSO")
                .line(bold("takhin.yaml") + "(5),\n" + bold("takhin-format") + "(7),\n" + bold("takhin-serve") + "(1)");
        return roff.toString();
    }

    private static void description(Roff roff) {
        roff.section("DESCRIPTION")
                .paragraph("takhin stores topics: logs of records in Apache Kafka's format, divided into partitions."
                        + " \"takhin serve\" is the daemon that stores them and serves Kafka clients. Every other"
                        + " command is a client that talks to a running daemon over its admin address, by default"
                        + " 127.0.0.1:7070.")
                .paragraph("To try it out, run \"takhin serve --dev\" in one terminal and the commands in EXAMPLES in"
                        + " another. No configuration file is needed; the data is stored below ~/.local/state/takhin.")
                .paragraph("Names of commands and options can't be abbreviated, so a new name never changes"
                        + " the meaning of an existing script.");
    }

    private void commands(Roff roff) {
        roff.section("COMMANDS").paragraph("Each command has its own page, and \"takhin COMMAND --help\".");
        for (var section : Catalogue.Section.values()) {
            var entries = catalogue.entries().stream()
                    .filter(entry -> entry.section() == section)
                    .toList();
            if (!entries.isEmpty()) {
                roff.subsection(section.title());
                new CommandPages(catalogue).commands(roff, entries);
            }
        }
    }

    private static void output(Roff roff) {
        roff.section("OUTPUT")
                .paragraph(
                        "Data is written to standard output, everything else to standard error. -o selects the form of"
                                + " data:")
                .item(bold("table"), "A table with the most important columns. The default.")
                .item(bold("wide"), "A table with all columns.")
                .item(
                        bold("json"),
                        "One JSON document. Members are only added; \"takhin output-schema COMMAND\""
                                + " prints its JSON Schema.")
                .item(bold("jsonl"), "One line of JSON per item of a list.")
                .item(bold("yaml"), "The document as YAML.")
                .item(bold("name"), "One name per line, for loops in scripts.")
                .paragraph("Colours are used only on terminals. Precedence: --color, NO_COLOR, CLICOLOR_FORCE.");
    }

    private static void environment(Roff roff) {
        roff.section("ENVIRONMENT")
                .paragraph("Each option above has a variable. In addition:")
                .item(bold("NO_COLOR"), "If set and not empty, disables colours.")
                .item(bold("CLICOLOR_FORCE"), "If set and neither empty nor 0, enables colours also in pipes.")
                .item(bold("PAGER"), "Pager for long output in \"takhin repl\": default less, cat for none.")
                .item(
                        bold("XDG_CONFIG_HOME") + ", " + bold("XDG_CACHE_HOME") + ", " + bold("XDG_STATE_HOME"),
                        "Base directories of the files below, instead of ~/.config, ~/.cache and ~/.local/state.")
                .item(
                        bold("TAKHIN_JAVA_OPTS"),
                        "JVM options for \"takhin serve\" only, so that options of a daemon can't break a"
                                + " client.");
    }

    private static void files(Roff roff) {
        roff.section("FILES")
                .item(italic("/etc/takhin/takhin.yaml"), "The configuration of the service; see takhin.yaml(5).")
                .item(italic("~/.config/takhin/contexts.yaml"), "The contexts, mode 0600; see takhin-context-add(1).")
                .item(
                        italic("~/.cache/takhin/names/"),
                        "Names of topics, nodes and the like from recent replies, one directory per cluster,"
                                + " for shell completion. Can be deleted at any time.")
                .item(
                        italic("~/.local/state/takhin/history"),
                        "History of \"takhin repl\", without secrets, mode 0600.")
                .item(italic("~/.local/state/takhin/dev/"), "The data of \"takhin serve --dev\".");
    }

    private static void examples(Roff roff) {
        roff.section("EXAMPLES")
                .paragraph("Wait for the daemon, create a topic, write three records and read them:")
                .example("takhin wait ready\ntakhin topic create events --partitions 3\n"
                        + "seq 3 | takhin produce events\ntakhin consume events --from start --to end")
                .paragraph("Save the address of a cluster and require confirmation for changes:")
                .example("takhin context add prod --bootstrap db1:7070,db2:7070 --protected --use\n"
                        + "takhin topic delete old --confirm-context prod")
                .paragraph("In a script, distinguish what can be retried:")
                .example("""
                    takhin topic create events --if-not-exists || case $? in
                      6|7) echo 'nothing changed; later' ;;
                      9)   echo 'perhaps changed; look first' ;;
                      *)   exit 1 ;;
                    esac\
                    """);
    }
}
