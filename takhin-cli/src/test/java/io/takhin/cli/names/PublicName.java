package io.takhin.cli.names;

import java.util.Collection;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A name that scripts and applications may rely on: one line of a list.
 *
 * @param name unique in its list. The name of a part begins with that of its {@linkplain #owner owner}
 * @param type anything else that must stay the same; may be empty
 */
record PublicName(String name, Role role, Presence presence, String type) {

    /** The type of a command. */
    static final String COMMAND = "command";

    /** The characters that separate the name of a part from that of its owner. */
    private static final String SEPARATORS = " .[{:=";

    /** Who writes it, which decides how it may change. */
    enum Role {
        /** Users write it, and takhin reads it. */
        INPUT,
        /** takhin writes it, and users read it. */
        OUTPUT,
        /** Users and the commands of every release send it to the nodes of every release. */
        REQUEST,
        /** The nodes of every release send it to users and to the commands of every release. */
        REPLY
    }

    /** Whether it can be missing. */
    enum Presence {
        /** It is always there, and readers refuse its owner without it. */
        REQUIRED,
        /** takhin always writes it, and uses a default if it is missing. */
        DEFAULTED,
        /** It may be omitted. */
        OPTIONAL,
        /** It is one of the values of an enum. */
        VALUE
    }

    static PublicName optional(String name, Role role, String type) {
        return new PublicName(name, role, Presence.OPTIONAL, type);
    }

    static PublicName value(String owner, Role role, String value) {
        return new PublicName(owner + "=" + value, role, Presence.VALUE, "");
    }

    static PublicName parse(String line) {
        var fields = line.split("\t", -1);
        return new PublicName(
                fields[0], Role.valueOf(fields[1]), Presence.valueOf(fields[2]), fields.length > 3 ? fields[3] : "");
    }

    String line() {
        return String.join("\t", name, role.name(), presence.name(), type).stripTrailing();
    }

    /** The longest of these names that this is a part of, such as the command of an option. */
    Optional<String> owner(Set<String> names) {
        if (type.equals(COMMAND)) {
            return Optional.empty(); // "leader transfer" is no part of "leader"
        }
        for (int end = name.length() - 1; end > 0; end--) {
            if (SEPARATORS.indexOf(name.charAt(end)) >= 0 && names.contains(name.substring(0, end))) {
                return Optional.of(name.substring(0, end));
            }
        }
        return Optional.empty();
    }

    /** Sorts a list by name, and refuses two different entries with the same name. */
    static NavigableMap<String, PublicName> byName(Collection<PublicName> names) {
        var all = new TreeMap<String, PublicName>();
        for (var name : names) {
            var other = all.put(name.name(), name);
            if (other != null && !other.equals(name)) {
                throw new IllegalArgumentException("two entries have the same name: " + name + " and " + other);
            }
        }
        return all;
    }
}
