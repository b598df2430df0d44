package io.takhin.cli.check;

import io.takhin.cli.output.ShortNumbers;
import io.takhin.common.json.Doc;
import org.HdrHistogram.Histogram;

@Doc("A latency distribution, in µs.")
record Percentiles(
        @Doc("Number of measurements.") long count,
        @Doc("Minimum, in µs.") long minUs,

        @Doc("Median, in µs.") long p50Us,

        @Doc("90th percentile, in µs.") long p90Us,

        @Doc("99th percentile, in µs.") long p99Us,

        @Doc("99.9th percentile, in µs.") long p999Us,

        @Doc("Maximum, in µs.") long maxUs) {

    /** No measurements. */
    static final Percentiles NONE = new Percentiles(0, 0, 0, 0, 0, 0, 0);

    /** Computes the percentiles of a histogram in µs. */
    static Percentiles of(Histogram us) {
        return us.getTotalCount() == 0
                ? NONE
                : new Percentiles(
                        us.getTotalCount(),
                        us.getMinValue(),
                        us.getValueAtPercentile(50),
                        us.getValueAtPercentile(90),
                        us.getValueAtPercentile(99),
                        us.getValueAtPercentile(99.9),
                        us.getMaxValue());
    }

    /** Formats the percentiles on one line. */
    String text() {
        return count == 0
                ? "nothing was measured"
                : "p50 " + ShortNumbers.us(p50Us) + ", p90 " + ShortNumbers.us(p90Us) + ", p99 "
                        + ShortNumbers.us(p99Us) + ", p99.9 " + ShortNumbers.us(p999Us) + ", max "
                        + ShortNumbers.us(maxUs);
    }
}
