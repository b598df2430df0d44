package io.takhin.testing.ci;

import io.takhin.testing.Clone;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One of several parts of the tests, which different machines run. The hash of a test class's simple name chooses the
 * shard, so each class belongs to exactly one shard, and no list has to be maintained.
 *
 * @param number from 1 to {@code count}
 * @param count the number of shards
 */
public record Shard(int number, int count) {

    /** The only shard of a run that is not divided. */
    static final Shard ALL = new Shard(1, 1);

    private static final Pattern TEXT = Pattern.compile("(\\d+)/(\\d+)");

    public Shard {
        if (number < 1 || number > count) {
            throw new IllegalArgumentException("there is no shard " + number + " of " + count);
        }
    }

    /** Prints an {@code excludesFile} for Surefire and Failsafe that leaves one shard: {@code Shard NUMBER/COUNT}. */
    public static void main(String[] args) {
        var sources = Clone.modules().stream().flatMap(module -> SoakPlan.testSources(module).stream());
        parse(args[0]).excludes(sources).forEach(System.out::println);
    }

    /** Parses a text such as {@code 2/4}. */
    static Shard parse(String text) {
        var parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("invalid shard \"" + text + "\": expected NUMBER/COUNT, e.g. 2/4");
        }
        return new Shard(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
    }

    /** Whether the test class with this simple name belongs to this shard. */
    boolean contains(String testClass) {
        return Math.floorMod(testClass.hashCode(), count) == number - 1;
    }

    /**
     * The patterns of the test classes that belong to other shards. A class that is missing from the sources is never
     * excluded, so it runs in every shard instead of none.
     */
    List<String> excludes(Stream<Path> sources) {
        return sources.map(source -> source.getFileName().toString().replace(".java", ""))
                .filter(name -> name.endsWith("Test") || name.endsWith("IT"))
                .filter(name -> !contains(name))
                .distinct()
                .sorted()
                .map(name -> "**/" + name + ".java")
                .toList();
    }
}
