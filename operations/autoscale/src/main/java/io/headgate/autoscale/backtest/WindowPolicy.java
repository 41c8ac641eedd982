package io.headgate.autoscale.backtest;

import io.headgate.autoscale.backtest.WindowPeaks.View;
import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.recommend.Recommender;
import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.TwoWindowMerger;
import io.headgate.autoscale.recommend.Watermarks;
import io.headgate.autoscale.recommend.WindowMergeRule;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Simulates {@link Recommender} in a backtest, for one resource and without triggers, with both windows or only one. A
 * test checks that the two agree.
 */
final class WindowPolicy implements SimulatedPolicy {
    /** From much room to little. The low watermark is half the high one, until there is no higher one. */
    private static final List<Watermarks> WATERMARKS = Stream.concat(
                    IntStream.rangeClosed(6, 20).mapToObj(i -> new Watermarks(i / 40.0, i / 20.0)),
                    IntStream.rangeClosed(6, 9).mapToObj(i -> new Watermarks(i / 10.0, 1)))
            .toList();

    private final WindowPeaks peaks;
    private final Windows windows;
    private final int coolDown;

    /** Of the small window's wishes; without meaning for a single window. */
    private final TwoWindowMerger memory;

    /** Which ones it goes by. */
    enum Windows {
        BOTH,
        SMALL,
        LARGE
    }

    /** @param peaks shared by all that look at them, and told of each chunk before they are */
    WindowPolicy(WindowPeaks peaks, RecommenderSettings settings, Windows windows) {
        this.peaks = peaks;
        this.windows = windows;
        coolDown = Minutes.in(settings.pace().coolDown());
        memory = new TwoWindowMerger(Minutes.in(settings.windows().small()));
    }

    @Override
    public List<String> settings() {
        return WATERMARKS.stream()
                .map(each -> String.format(Locale.ROOT, "%.3f..%.2f", each.low(), each.high()))
                .toList();
    }

    @Override
    public void play(DemandChunk chunk, PolicyRun[] runs) {
        View small = windows == Windows.LARGE ? peaks.large() : peaks.small();
        View large = windows == Windows.SMALL ? peaks.small() : peaks.large();
        boolean[] isRising = new boolean[chunk.looks(peaks.everyMinutes())];
        if (windows == Windows.BOTH) {
            long minute = chunk.firstLook(peaks.everyMinutes());
            for (int look = 0; look < isRising.length; look++, minute += peaks.everyMinutes()) {
                double peak = small.peaks()[look];
                isRising[look] = peak >= 0 && memory.isRising(peak, minute);
            }
        }
        for (int setting = 0; setting < runs.length; setting++) {
            play(WATERMARKS.get(setting), chunk, small, large.peaks(), isRising, runs[setting]);
        }
    }

    private void play(
            Watermarks watermarks, DemandChunk chunk, View small, double[] large, boolean[] isRising, PolicyRun run) {
        double aim = watermarks.aim();
        double size = run.size();
        double low = low(watermarks, size);
        double high = watermarks.high() * size;
        long minute = chunk.firstLook(peaks.everyMinutes());
        for (int look = 0; look < large.length; look++, minute += peaks.everyMinutes()) {
            double largePeak = large[look];
            double smallPeak = small.peaks()[look];
            boolean isLargeRight = largePeak >= low && largePeak <= high;
            boolean isSmallRight = smallPeak >= low && smallPeak <= high;
            if ((isLargeRight && isSmallRight) || !(largePeak >= 0)) {
                continue;
            }
            double wantedLarge = isLargeRight ? size : PolicyComparison.whole(largePeak / aim);
            double wantedSmall = isSmallRight || !(smallPeak >= 0) ? size : PolicyComparison.whole(smallPeak / aim);
            double picked = TwoWindowMerger.pick(
                    WindowMergeRule.of(wantedLarge, wantedSmall, size), isRising[look], wantedLarge, wantedSmall, size);
            boolean isHeld = !small.isKnown()[look] || minute - run.changedAt() < coolDown;
            if (picked > size || (picked < size && !isHeld)) {
                run.order(picked, minute, chunk);
                size = picked;
                low = low(watermarks, size);
                high = watermarks.high() * size;
            }
        }
    }

    /** There is no size below 1. */
    private static double low(Watermarks watermarks, double size) {
        return size == 1 ? 0 : watermarks.low() * size;
    }
}
