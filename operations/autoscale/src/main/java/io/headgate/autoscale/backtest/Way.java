package io.headgate.autoscale.backtest;

import io.headgate.autoscale.backtest.WindowsRival.Windows;
import io.headgate.autoscale.recommend.Settings;

/** The ways to choose a size that a backtest compares. */
public enum Way {
    TWO_WINDOWS("two windows"),
    ONE_WINDOW("one window"),
    LONG_WINDOW("long window"),
    HPA("HPA"),
    VPA("VPA"),
    AUTOPILOT("Autopilot"),
    STATIC("static");

    private final String words;

    Way(String words) {
        this.words = words;
    }

    @Override
    public String toString() {
        return words;
    }

    /** @param judgedFrom the minute in which judging begins */
    Rival rival(WindowPeaks peaks, Settings settings, long judgedFrom) {
        return switch (this) {
            case TWO_WINDOWS -> new WindowsRival(peaks, settings, Windows.BOTH);
            case ONE_WINDOW -> new WindowsRival(peaks, settings, Windows.SMALL);
            case LONG_WINDOW -> new WindowsRival(peaks, settings, Windows.LARGE);
            case HPA -> new HpaRival();
            case VPA -> new VpaRival();
            case AUTOPILOT -> new AutopilotRival();
            case STATIC -> new StaticRival(judgedFrom);
        };
    }
}
