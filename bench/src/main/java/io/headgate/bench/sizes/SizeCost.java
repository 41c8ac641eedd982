package io.headgate.bench.sizes;

import java.util.List;
import java.util.stream.Stream;

/**
 * The resources that a trial used at one input size.
 *
 * @param cpuSeconds user and system time
 * @param residentMebibytes the greatest resident memory
 * @param others the other figures of its row, in their order
 */
record SizeCost(double cpuSeconds, double residentMebibytes, List<Double> others) {
    SizeCost {
        others = List.copyOf(others);
    }

    static SizeCost of(double cpuSeconds, double residentMebibytes) {
        return new SizeCost(cpuSeconds, residentMebibytes, List.of());
    }

    /** In the order of {@link SizeScenario#figures}. */
    List<Double> all() {
        return Stream.concat(Stream.of(cpuSeconds, residentMebibytes), others.stream())
                .toList();
    }
}
