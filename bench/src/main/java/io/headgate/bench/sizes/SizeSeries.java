package io.headgate.bench.sizes;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The costs of one scalability scenario at each input size, and the check of how fast they grow.
 *
 * <p>The growth of a figure is the exponent {@code e} of size^e between the two largest sizes, after what the smallest
 * took has been subtracted from both: 1 is linear, 2 quadratic. Smaller sizes would tell less, since a virtual machine
 * that has just started runs everything slowly. What is left is raised to a floor, a fifth of what was subtracted and
 * the grain of the figure; below that it is noise.
 *
 * <p>Between sizes of 10,000 and 100,000, 1.3 + 0.6 and 1.3 + 7.2 seconds are an exponent of lg(7.2 / 0.6) = 1.08.
 */
record SizeSeries(SizeScenario row, List<Integer> sizes, List<SizeCost> costs) {
    /**
     * An exponent that exceeds the work's by more is a verdict. A busy machine takes up to 1.7 times as long, which is
     * 0.23 between sizes of which one is ten times the other; a collector adds 0.1. What is quadratic exceeds by 1.
     */
    static final double TOLERANCE = 0.4;

    private static final double NOISE = 0.2;

    SizeSeries {
        sizes = List.copyOf(sizes);
        costs = List.copyOf(costs);
        if (costs.size() != sizes.size() || sizes.size() < 3) {
            throw new IllegalArgumentException(
                    costs.size() + " costs for sizes " + sizes + " (expected: one for each, three at least)");
        }
    }

    /** The exponent of each figure of the row. */
    List<Double> exponents() {
        return IntStream.range(0, row.figures().size()).mapToObj(this::exponent).toList();
    }

    private double exponent(int figure) {
        int last = sizes.size() - 1;
        double paidByAll = value(0, figure);
        double floor = NOISE * paidByAll + row.figures().get(figure).grain();
        double more = Math.max(floor, value(last, figure) - paidByAll);
        double less = Math.max(floor, value(last - 1, figure) - paidByAll);
        return Math.log(more / less) / Math.log((double) sizes.get(last) / sizes.get(last - 1));
    }

    private double value(int size, int figure) {
        return costs.get(size).all().get(figure);
    }

    /** Whether some figure grows faster than the work behind it. */
    boolean growsFaster() {
        var exponents = exponents();
        return IntStream.range(0, exponents.size())
                .anyMatch(figure ->
                        exponents.get(figure) > row.figures().get(figure).work().exponent() + TOLERANCE);
    }

    /** {@code GROWS}, {@code linear} or {@code constant}: that of the figure which grows most. */
    String verdict() {
        if (growsFaster()) {
            return "GROWS";
        }
        return exponents().stream().anyMatch(exponent -> exponent > TOLERANCE) ? "linear" : "constant";
    }

    /** The smaller of each two figures: whatever else a machine does only adds to them. */
    SizeSeries least(SizeSeries again) {
        var least = new ArrayList<SizeCost>();
        for (int size = 0; size < sizes.size(); size++) {
            var one = costs.get(size);
            var other = again.costs.get(size);
            least.add(new SizeCost(
                    Math.min(one.cpuSeconds(), other.cpuSeconds()),
                    Math.min(one.residentMebibytes(), other.residentMebibytes()),
                    IntStream.range(0, one.others().size())
                            .mapToObj(each -> Math.min(
                                    one.others().get(each), other.others().get(each)))
                            .toList()));
        }
        return new SizeSeries(row, sizes, least);
    }

    static final List<String> HEADER = List.of("row", "sizes", "CPU s", "RSS MiB", "besides", "growth", "verdict");

    /** Its line of the table. */
    List<String> cells() {
        var figures = row.figures();
        var exponents = exponents();
        return List.of(
                row.title(),
                sizes.stream()
                        .map(size -> String.format(Locale.ROOT, "%,d", size))
                        .collect(Collectors.joining(" / ")),
                values(0),
                values(1),
                IntStream.range(2, figures.size())
                        .mapToObj(figure ->
                                values(figure) + " " + figures.get(figure).name())
                        .collect(Collectors.joining("; ")),
                IntStream.range(0, figures.size())
                        .mapToObj(figure -> String.format(Locale.ROOT, "%.1f", exponents.get(figure)))
                        .collect(Collectors.joining(" / ")),
                verdict());
    }

    private String values(int figure) {
        return IntStream.range(0, sizes.size())
                .mapToObj(size -> text(value(size, figure)))
                .collect(Collectors.joining(" / "));
    }

    /** Two digits that count, and all before the point. */
    static String text(double value) {
        return value >= 10
                ? String.format(Locale.ROOT, "%,.0f", value)
                : BigDecimal.valueOf(value).round(new MathContext(2)).toPlainString();
    }
}
