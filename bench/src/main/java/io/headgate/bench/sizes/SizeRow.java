package io.headgate.bench.sizes;

import io.headgate.bench.sizes.SizeFigure.Work;
import java.util.ArrayList;
import java.util.List;

/**
 * A line of the table of sizes: something that users bring more or less of.
 *
 * @param title its name, for {@code --rows}
 * @param counted what the sizes count, and what is done with it
 * @param figures what is measured: time on the CPU, resident memory, then whatever else there is
 */
record SizeRow(String title, String counted, List<SizeFigure> figures) {
    SizeRow {
        figures = List.copyOf(figures);
    }

    static SizeRow of(String title, String counted, Work cpu, Work resident, SizeFigure... others) {
        var figures = new ArrayList<>(List.of(SizeFigure.cpuSeconds(cpu), SizeFigure.residentMebibytes(resident)));
        figures.addAll(List.of(others));
        return new SizeRow(title, counted, figures);
    }

    /** Twice as much may take twice the time and the memory. */
    static SizeRow linear(String title, String counted) {
        return of(title, counted, Work.LINEAR, Work.LINEAR);
    }
}
