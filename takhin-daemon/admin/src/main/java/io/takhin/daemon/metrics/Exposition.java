package io.takhin.daemon.metrics;

import java.math.BigDecimal;
import java.util.List;

/** Writes samples in Prometheus's text format 0.0.4. All samples of a metric must be written together. */
final class Exposition {

    private final StringBuilder text = new StringBuilder();
    private Metric last = Metric.INFO;

    /** Writes a sample. The label values must be in the order of {@link Metric#labels}. */
    void add(Metric metric, double value, String... labels) {
        head(metric);
        if (labels.length != metric.labels().size()) {
            throw new IllegalArgumentException(metric + " has the labels " + metric.labels());
        }
        sample(metric.id(), metric.labels(), List.of(labels), value);
    }

    /** Writes a sample with an integer value. Above 2^53 it is rounded, as in Prometheus itself. */
    void add(Metric metric, long value, String... labels) {
        add(metric, (double) value, labels);
    }

    /** Writes a bucket of a histogram: the number of measurements up to a bound. */
    void bucket(Metric metric, String bound, long count) {
        head(metric);
        sample(metric.id() + "_bucket", List.of("le"), List.of(bound), (double) count);
    }

    /** Writes the sum and the count of a histogram, after its buckets. */
    void total(Metric metric, double sum, long count) {
        sample(metric.id() + "_sum", List.of(), List.of(), sum);
        sample(metric.id() + "_count", List.of(), List.of(), (double) count);
    }

    private void head(Metric metric) {
        if (metric != last || text.isEmpty()) {
            last = metric;
            text.append("# HELP ").append(metric.id()).append(' ');
            text.append(metric.help()).append("\n# TYPE ").append(metric.id()).append(' ');
            text.append(metric.type().label()).append('\n');
        }
    }

    private void sample(String name, List<String> labels, List<String> values, double value) {
        text.append(name);
        for (int i = 0; i < labels.size(); i++) {
            text.append(i == 0 ? '{' : ',').append(labels.get(i)).append("=\"");
            escape(values.get(i));
            text.append('"').append(i == labels.size() - 1 ? "}" : "");
        }
        text.append(' ').append(number(value)).append('\n');
    }

    private void escape(String value) {
        for (int i = 0; i < value.length(); i++) {
            char next = value.charAt(i);
            switch (next) {
                case '\\' -> text.append("\\\\");
                case '"' -> text.append("\\\"");
                case '\n' -> text.append("\\n");
                default -> text.append(next);
            }
        }
    }

    /** Formats a number without an exponent and without loss of precision. */
    static String number(double value) {
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : BigDecimal.valueOf(value).toPlainString();
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
