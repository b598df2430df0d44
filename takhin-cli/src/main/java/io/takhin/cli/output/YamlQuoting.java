package io.takhin.cli.output;

import io.takhin.common.config.YamlTypes;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.Tag;
import tools.jackson.dataformat.yaml.util.StringQuotingChecker;

/** Quotes texts that a reader of YAML 1.1 or 1.2 takes for a number, a time or another type, such as 2024_01. */
final class YamlQuoting extends StringQuotingChecker.Default {

    private static final long serialVersionUID = 1L;

    /** Octal numbers of YAML 1.2, and the timestamps and the keys for merges and defaults of YAML 1.1. */
    private static final Pattern OTHER_TYPES = Pattern.compile("0o.*|\\d{4}-\\d\\d?-\\d\\d?([Tt \\t].*)?|<<|=");

    @Override
    public boolean needToQuoteValue(String value) {
        return super.needToQuoteValue(value)
                || OTHER_TYPES.matcher(value).matches()
                || !YamlTypes.of(value).equals(Tag.STR);
    }
}
