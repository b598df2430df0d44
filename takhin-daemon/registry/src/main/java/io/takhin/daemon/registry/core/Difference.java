package io.takhin.daemon.registry.core;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import io.takhin.common.config.Limit;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.schema.format.Incompatibility;
import io.takhin.schema.format.ParsedSchema;
import java.util.List;

/**
 * The difference between two schemas.
 *
 * @param lines the hunks of a unified diff of their indented canonical texts
 * @param backward why the new schema can't read data of the old one
 * @param forward why the old schema can't read data of the new one
 */
public record Difference(List<String> lines, List<String> backward, List<String> forward) {

    @Limit(of = "Lines that differ between two compared schemas", value = "the comparison is refused")
    private static final int LINES_MAX = 4000;

    private static final int CONTEXT_LINES = 5;
    private static final int PROBLEMS_MAX = 20;

    /** Compares two schemas; throws UNSUPPORTED if they differ in too many lines. */
    public static Difference of(ParsedSchema before, ParsedSchema after) {
        var old = lines(before);
        var patch = DiffUtils.diff(old, lines(after), new Bounded());
        var lines = UnifiedDiffUtils.generateUnifiedDiff("", "", old, patch, CONTEXT_LINES);
        // The first two lines would name files.
        return new Difference(lines.stream().skip(2).toList(), problems(after, before), problems(before, after));
    }

    private static List<String> lines(ParsedSchema schema) {
        return ParsedSchema.indented(schema.type(), schema.text()).lines().toList();
    }

    private static List<String> problems(ParsedSchema reader, ParsedSchema writer) {
        return reader.problemsReading(writer).stream()
                .limit(PROBLEMS_MAX)
                .map(Incompatibility::text)
                .toList();
    }

    /** Each step stands for a line that differs, and takes longer than the one before. */
    private static final class Bounded implements DiffAlgorithmListener {

        @Override
        public void diffStart() {}

        @Override
        public void diffStep(int step, int steps) {
            if (step > LINES_MAX) {
                throw Code.UNSUPPORTED.because("The schemas differ in more than " + LINES_MAX + " lines.");
            }
        }

        @Override
        public void diffEnd() {}
    }
}
