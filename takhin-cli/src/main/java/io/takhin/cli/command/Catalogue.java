package io.takhin.cli.command;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * All commands. Parser, help, completion and man pages read this list.
 *
 * @param groups prefixes of two-word commands
 * @param entries the commands, in the order of the help
 * @param factory creates a command by name; called only for commands that are run or described
 */
public record Catalogue(List<Group> groups, List<Entry> entries, Function<String, Command> factory) {

    /** Sections of the help. */
    public enum Section {
        RECORDS("Records"),
        TOPICS("Topics"),
        SCHEMAS("Schemas"),
        GROUPS("Consumer groups"),
        CLUSTER("Cluster"),
        SECURITY("Users and permissions"),
        DAEMON("Daemon"),
        SHELL("Many commands in one process"),
        SETTINGS("Contexts and configuration"),
        ABOUT("About takhin");

        private final String title;

        Section(String title) {
            this.title = title;
        }

        /** The heading in the help. */
        public String title() {
            return title;
        }
    }

    /** A word that starts several commands. */
    public record Group(String name, String summary) {}

    /** One command. */
    public record Entry(String name, Section section) {}

    public Command command(Entry entry) {
        return factory.apply(entry.name());
    }

    /** The description of the command with exactly this name. */
    public Optional<Description> describe(String name) {
        return find(name).map(entry -> command(entry).description());
    }

    /** The command with exactly this name. */
    public Optional<Entry> find(String name) {
        for (var entry : entries) { // every command gets here, and a stream would load 30 classes
            if (entry.name().equals(name)) {
                return Optional.of(entry);
            }
        }
        return Optional.empty();
    }

    /** The group with exactly this name. */
    public Optional<Group> group(String name) {
        for (var group : groups) {
            if (group.name().equals(name)) {
                return Optional.of(group);
            }
        }
        return Optional.empty();
    }

    /** The commands of a group. */
    public List<Entry> members(String group) {
        return entries.stream()
                .filter(entry -> entry.name().startsWith(group + " "))
                .toList();
    }
}
