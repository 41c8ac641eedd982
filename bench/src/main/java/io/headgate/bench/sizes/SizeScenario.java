package io.headgate.bench.sizes;

import io.headgate.bench.sizes.SizeMetric.Work;
import java.util.ArrayList;
import java.util.List;

/**
 * One scenario of the scalability benchmark: an input that grows, such as the number of hosts.
 *
 * @param title its name, for {@code --rows}
 * @param counted what the sizes count, and what is done with it
 * @param figures what is measured: time on the CPU, resident memory, then whatever else there is
 */
record SizeScenario(String title, String counted, List<SizeMetric> figures) {
    SizeScenario {
        figures = List.copyOf(figures);
    }

    static SizeScenario of(String title, String counted, Work cpu, Work resident, SizeMetric... others) {
        var figures = new ArrayList<>(List.of(SizeMetric.cpuSeconds(cpu), SizeMetric.residentMebibytes(resident)));
        figures.addAll(List.of(others));
        return new SizeScenario(title, counted, figures);
    }

    /** Twice as much may take twice the time and the memory. */
    static SizeScenario linear(String title, String counted) {
        return of(title, counted, Work.LINEAR, Work.LINEAR);
    }
}
