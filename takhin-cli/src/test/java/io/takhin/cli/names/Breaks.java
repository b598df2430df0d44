package io.takhin.cli.names;

import io.takhin.cli.names.PublicName.Presence;
import io.takhin.cli.names.PublicName.Role;
import io.takhin.common.json.RecordShape;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Decides which differences between two lists break what was written for the earlier one. */
final class Breaks {

    private Breaks() {}

    /** The reason of each break, by name. The parts of a name that is gone are not listed. */
    static NavigableMap<String, String> between(Collection<PublicName> released, Collection<PublicName> present) {
        var before = PublicName.byName(released);
        var after = PublicName.byName(present);
        var breaks = new TreeMap<String, String>();
        for (var old : before.values()) {
            var now = after.get(old.name());
            if (now != null) {
                changed(old, now).ifPresent(reason -> breaks.put(old.name(), reason));
            } else if (old.owner(before.keySet()).map(after::containsKey).orElse(true)) {
                breaks.put(old.name(), "is gone");
            }
        }
        for (var now : after.values()) {
            if (!before.containsKey(now.name())
                    && now.owner(after.keySet()).filter(before::containsKey).isPresent()) {
                added(now).ifPresent(reason -> breaks.put(now.name(), reason));
            }
        }
        return breaks;
    }

    private static Optional<String> changed(PublicName old, PublicName now) {
        if (!old.type().equals(now.type()) || old.role() != now.role()) {
            return Optional.of("was " + describe(old) + ", and is " + describe(now));
        }
        var before = old.presence();
        var after = now.presence();
        boolean required = before != Presence.REQUIRED && after == Presence.REQUIRED;
        boolean omitted = before != Presence.OPTIONAL && after == Presence.OPTIONAL;
        boolean breaksUsers = switch (old.role()) {
            case INPUT, REQUEST -> required;
            case OUTPUT, REPLY -> omitted;
        };
        // Each release also reads the messages of the other one.
        boolean breaksPeers = switch (old.role()) {
            case INPUT, OUTPUT -> false;
            case REQUEST -> omitted && before == Presence.REQUIRED;
            case REPLY -> required && before == Presence.OPTIONAL;
        };
        return Optional.of(omitted ? "may be missing now" : "has become required")
                .filter(_ -> breaksUsers || breaksPeers);
    }

    private static String describe(PublicName name) {
        return RecordShape.enumName(name.role()) + " \"" + name.type() + "\"";
    }

    /** The reason why a new part of something that was released is not mere growth. */
    private static Optional<String> added(PublicName now) {
        boolean isMessage = now.role() == Role.REQUEST || now.role() == Role.REPLY;
        return switch (now.presence()) {
            case OPTIONAL -> Optional.empty();
            case VALUE ->
                Optional.of("is a new value, which that release can't read").filter(_ -> isMessage);
            case DEFAULTED, REQUIRED ->
                now.role() == Role.REQUEST
                        ? Optional.of("is new and that release refuses it, so it must be omitted when it has no value")
                        : Optional.of("is new, so it must be optional")
                                .filter(_ -> now.presence() == Presence.REQUIRED && now.role() != Role.OUTPUT);
        };
    }
}
