package io.headgate.bench.cold;

import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.ResultTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The slices of {@link FirstMinuteBenchmark}, summarised by periods of load. Confined to one thread. */
final class LoadCurves {
    static final int SLICE_SECONDS = 2;
    static final int FULL_SECONDS = 108;

    /** The second with which each period begins. */
    private static final List<Integer> PERIODS = List.of(0, 2, 8, 18, 40, 78);

    /** @param second the seconds of load that this process had before */
    record Slice(String row, String subject, int round, int second, double cpuMicros, double p99Millis) {
        int period() {
            return PERIODS.stream().filter(start -> start <= second).toList().getLast();
        }
    }

    private final List<Slice> slices = new ArrayList<>();

    void add(Slice slice) {
        slices.add(slice);
    }

    /** Returns a line for each period of each subject but the peer. */
    ResultTable table(String peer) {
        Map<List<?>, List<Slice>> periods = slices.stream()
                .filter(slice -> !slice.subject().equals(peer))
                .collect(Collectors.groupingBy(
                        slice -> List.of(slice.row(), slice.subject(), slice.period()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return new ResultTable(
                /* labels= */ 3,
                List.of("row", "subject", "seconds", "CPU µs", "to " + peer, "p99 ms", "to " + peer),
                periods.values().stream().map(period -> line(period, peer)).toList());
    }

    private List<String> line(List<Slice> period, String peer) {
        Slice first = period.getFirst();
        return List.of(
                first.row(),
                first.subject(),
                first.second() + " to " + (period.getLast().second() + SLICE_SECONDS),
                String.format(Locale.ROOT, "%.1f", median(period, Slice::cpuMicros)),
                ratio(period, peer, Slice::cpuMicros),
                String.format(Locale.ROOT, "%.1f", median(period, Slice::p99Millis)),
                ratio(period, peer, Slice::p99Millis));
    }

    /** Takes the median of each round's ratios to the peer's neighbouring slices, and summarises the rounds. */
    private String ratio(List<Slice> period, String peer, ToDoubleFunction<Slice> value) {
        ToDoubleFunction<Slice> ratio = slice -> value.applyAsDouble(slice) / value.applyAsDouble(beside(slice, peer));
        return MinMedianMax.of(period.stream().collect(Collectors.groupingBy(Slice::round)).values().stream()
                        .mapToDouble(round -> median(round, ratio))
                        .toArray())
                .text(/* decimals= */ 2);
    }

    private Slice beside(Slice slice, String peer) {
        return slices.stream()
                .filter(other -> other.subject().equals(peer)
                        && other.row().equals(slice.row())
                        && other.round() == slice.round()
                        && other.second() == slice.second())
                .findFirst()
                .orElseThrow();
    }

    private static double median(List<Slice> some, ToDoubleFunction<Slice> value) {
        return MinMedianMax.of(some.stream().mapToDouble(value).toArray()).median();
    }

    List<String> csv() {
        return Stream.concat(
                        Stream.of("row,subject,round,second,cpu_us,p99_ms"),
                        slices.stream()
                                .map(slice -> String.format(
                                        Locale.ROOT,
                                        "%s,%s,%d,%d,%.2f,%.2f",
                                        slice.row(),
                                        slice.subject(),
                                        slice.round(),
                                        slice.second(),
                                        slice.cpuMicros(),
                                        slice.p99Millis())))
                .toList();
    }
}
