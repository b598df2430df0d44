package io.takhin.cli.complete;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Catalogue;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.GlobalOptions;
import io.takhin.cli.command.Option;
import io.takhin.cli.complete.CompletionTree.Word;
import io.takhin.cli.user.NameKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Completion for the REPL, equivalent to the scripts for shells. */
public final class Suggestions {

    /**
     * A candidate.
     *
     * @param text the complete word
     * @param meaning description, may be empty
     * @param complete whether a space can follow
     */
    public record Offer(String text, String meaning, boolean complete) {}

    /** Looks up names such as topics and files. */
    @FunctionalInterface
    public interface Names {
        /** Names of a kind with a prefix. */
        List<String> of(NameKind kind, String prefix);
    }

    /** Parser state after some words. */
    private static final class Position {
        private String path = "";
        private final List<String> given = new ArrayList<>();
        private final Map<String, String> values = new HashMap<>();
        private Optional<Option<?>> pending = Optional.empty();

        /** The resource of an ACL is a topic unless {@code --type} names another kind. */
        Completes of(Argument<?> argument) {
            var type = values.getOrDefault("--type", "topic");
            if (type.equals("topic") || !argument.completes().equals(Completes.TOPIC)) {
                return argument.completes();
            }
            return type.equals("group") ? Completes.GROUP : Completes.NOTHING;
        }

        /** Whether the line selects a cluster itself, so that names from the session's cluster must not be offered. */
        boolean namesAnotherCluster() {
            return values.containsKey("--context") || values.containsKey("--bootstrap");
        }
    }

    private final Catalogue catalogue;
    private final Map<String, Collection<Word>> followers;
    private final Names names;

    /** Completes these commands and names. */
    public Suggestions(Catalogue catalogue, Names names) {
        this.catalogue = catalogue;
        this.followers = new CompletionTree(catalogue).words();
        this.names = names;
    }

    /** Candidates for a word with a prefix, given the words before it. */
    public List<Offer> of(List<String> before, String prefix) {
        var position = new Position();
        before.forEach(word -> step(position, word));
        if (position.pending.isPresent()) {
            return values(position, position.pending.get().completes(), prefix, "");
        }
        int equals = prefix.indexOf('=');
        if (prefix.startsWith("-") && equals > 0) {
            var option = prefix.substring(0, equals + 1);
            return option(position.path, prefix.substring(0, equals))
                    .map(found -> values(position, found.completes(), prefix.substring(equals + 1), option))
                    .orElse(List.of());
        }
        if (prefix.startsWith("-")) {
            return options(position.path)
                    .filter(option -> option.name().startsWith(prefix))
                    .map(option -> new Offer(option.name(), option.help(), true))
                    .toList();
        }
        var offers = new ArrayList<Offer>();
        if (position.given.isEmpty()) {
            words(position.path, prefix).forEach(offers::add);
        }
        argument(position)
                .ifPresent(argument -> values(position, position.of(argument), prefix, "").stream()
                        .filter(offer -> argument.countMax() == 1 || !position.given.contains(offer.text()))
                        .forEach(offers::add));
        return offers;
    }

    /** Files with a prefix, for words that are not part of a command. */
    public List<Offer> files(String prefix) {
        return values(new Position(), Completes.FILE, prefix, "");
    }

    /** Index of the first invalid word; the last word may be incomplete if it is still being typed. */
    public OptionalInt firstWrong(List<String> words, boolean lastIsTyped) {
        var position = new Position();
        for (int i = 0; i < words.size(); i++) {
            boolean typed = lastIsTyped && i == words.size() - 1;
            if (!fits(position, words.get(i), typed)) {
                return OptionalInt.of(i);
            }
            step(position, words.get(i));
        }
        return OptionalInt.empty();
    }

    private boolean fits(Position position, String word, boolean typed) {
        if (position.pending.isPresent()) {
            return true;
        }
        if (isOption(word)) {
            var name = name(word);
            return option(position.path, name).isPresent()
                    || (typed
                            && options(position.path)
                                    .anyMatch(option -> option.name().startsWith(name)));
        }
        return (position.given.isEmpty()
                        && words(position.path, typed ? word : "")
                                .anyMatch(offer -> typed || offer.text().equals(word)))
                || argument(position).isPresent();
    }

    private void step(Position position, String word) {
        if (position.pending.isPresent()) {
            position.values.put(position.pending.get().name(), word);
            position.pending = Optional.empty();
        } else if (isOption(word)) {
            position.values.put(name(word), word.substring(word.indexOf('=') + 1));
            position.pending = word.contains("=")
                    ? Optional.empty()
                    : option(position.path, word).filter(option -> option.shape() != Option.Shape.FLAG);
        } else if (position.given.isEmpty()
                && words(position.path, word).anyMatch(offer -> offer.text().equals(word))) {
            position.path = position.path.isEmpty() ? word : position.path + " " + word;
        } else {
            position.given.add(word);
        }
    }

    private static boolean isOption(String word) {
        return word.length() > 1 && word.startsWith("-");
    }

    private static String name(String option) {
        return option.contains("=") ? option.substring(0, option.indexOf('=')) : option;
    }

    private Stream<Offer> words(String path, String prefix) {
        return followers.getOrDefault(path, List.of()).stream()
                .filter(word -> word.text().startsWith(prefix))
                .map(word -> new Offer(word.text(), word.meaning(), true));
    }

    private Stream<Option<?>> options(String path) {
        return Stream.concat(
                catalogue.describe(path).map(Description::options).orElse(List.of()).stream(),
                GlobalOptions.all().stream());
    }

    private Optional<Option<?>> option(String path, String name) {
        return options(path).filter(option -> option.names().contains(name)).findFirst();
    }

    private Optional<Argument<?>> argument(Position position) {
        var arguments =
                catalogue.describe(position.path).map(Description::arguments).orElse(List.of());
        int index = Math.min(position.given.size(), arguments.size() - 1);
        return index < 0
                        || (position.given.size() > index
                                && arguments.get(index).countMax() == 1)
                ? Optional.empty()
                : Optional.of(arguments.get(index));
    }

    private List<Offer> values(Position position, Completes completes, String prefix, String option) {
        return switch (completes) {
            case Completes.Words(var words) ->
                words.stream()
                        .filter(word -> word.startsWith(prefix))
                        .map(word -> new Offer(option + word, "", !word.endsWith("=")))
                        .toList();
            case Completes.Several(var each) -> {
                var earlier = prefix.substring(0, prefix.lastIndexOf(',') + 1);
                yield values(position, each, prefix.substring(earlier.length()), "").stream()
                        .filter(offer -> !("," + earlier).contains("," + offer.text() + ","))
                        .map(offer -> new Offer(option + earlier + offer.text(), offer.meaning(), offer.complete()))
                        .toList();
            }
            case Completes.Offsets(var words) ->
                Stream.concat(words.stream(), names.of(NameKind.TIME, prefix).stream())
                        .filter(word -> word.startsWith(prefix))
                        .map(word -> new Offer(option + word, "", true))
                        .toList();
            case Completes.Live(var kind)
            when kind == NameKind.COMMAND ->
                words(String.join(" ", position.given), prefix).toList();
            case Completes.Live(var kind) when !kind.listing().isEmpty() && position.namesAnotherCluster() -> List.of();
            case Completes.Live(var kind) ->
                names.of(kind, prefix).stream()
                        .map(name -> new Offer(option + name, "", !name.endsWith("/")))
                        .toList();
        };
    }
}
