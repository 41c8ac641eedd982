package io.headgate.bench.store;

import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.ResultTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects the results of {@link LargeStoreBenchmark} and compares them with its goals. Confined to one thread. */
final class LargeStoreReport {
    /** The start that the others are compared with. */
    static final String EMPTY = "empty";

    private static final long MEBIBYTE = 1 << 20;
    private static final long RESIDENT_GOAL_BYTES = 512 * MEBIBYTE;
    private static final int START_GOAL_RATIO = 2;

    /**
     * One finished phase.
     *
     * @param peakBytes each member's peak resident memory during the phase
     * @param fileBytes the size of the first member's data file after the phase
     */
    record Phase(String name, double seconds, List<Long> peakBytes, long fileBytes, String result) {
        Phase {
            peakBytes = List.copyOf(peakBytes);
        }

        boolean meetsGoal() {
            return peakBytes.stream().allMatch(bytes -> bytes < RESIDENT_GOAL_BYTES);
        }

        String peakText() {
            return peakBytes.stream()
                    .map(bytes -> Long.toString(bytes / MEBIBYTE))
                    .collect(Collectors.joining("/"));
        }

        List<String> cells() {
            return List.of(
                    name,
                    result,
                    String.format(Locale.ROOT, "%.1f", seconds),
                    peakText(),
                    meetsGoal() ? "yes" : "NO",
                    Long.toString(fileBytes / MEBIBYTE));
        }
    }

    private final List<Phase> phases = new ArrayList<>();
    private final Map<String, List<Double>> startMillis = new LinkedHashMap<>();

    void add(Phase phase) {
        phases.add(phase);
    }

    void addStart(String kind, double millis) {
        startMillis.computeIfAbsent(kind, _ -> new ArrayList<>()).add(millis);
    }

    ResultTable phaseTable() {
        return new ResultTable(
                /* labels= */ 2,
                List.of(
                        "phase",
                        "result",
                        "seconds",
                        "peak RSS MiB",
                        "under " + RESIDENT_GOAL_BYTES / MEBIBYTE,
                        "data file MiB"),
                phases.stream().map(Phase::cells).toList());
    }

    ResultTable startTable() {
        return new ResultTable(
                /* labels= */ 1,
                List.of("start", "ms to the first read", "to empty", "at most " + START_GOAL_RATIO),
                startMillis.keySet().stream()
                        .map(kind -> List.of(
                                kind,
                                starts(kind).text(/* decimals= */ 0),
                                String.format(Locale.ROOT, "%.2f", ratio(kind)),
                                ratio(kind) <= START_GOAL_RATIO ? "yes" : "NO"))
                        .toList());
    }

    boolean meetsGoals() {
        return phases.stream().allMatch(Phase::meetsGoal)
                && startMillis.keySet().stream().allMatch(kind -> ratio(kind) <= START_GOAL_RATIO);
    }

    /** Returns a header and a line for each phase and member. */
    List<String> csv() {
        var lines = new ArrayList<>(List.of("phase,member,seconds,peak_rss_bytes,file_bytes"));
        for (var phase : phases) {
            for (int member = 0; member < phase.peakBytes().size(); member++) {
                lines.add(String.format(
                        Locale.ROOT,
                        "%s,%d,%.3f,%d,%d",
                        phase.name(),
                        member + 1,
                        phase.seconds(),
                        phase.peakBytes().get(member),
                        phase.fileBytes()));
            }
        }
        return lines;
    }

    private double ratio(String kind) {
        return starts(kind).median() / starts(EMPTY).median();
    }

    private MinMedianMax starts(String kind) {
        return MinMedianMax.of(startMillis.getOrDefault(kind, List.of()).stream()
                .mapToDouble(Double::doubleValue)
                .toArray());
    }
}
