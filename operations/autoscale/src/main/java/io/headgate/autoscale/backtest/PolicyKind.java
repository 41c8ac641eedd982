package io.headgate.autoscale.backtest;

import io.headgate.autoscale.backtest.WindowPolicy.Windows;
import io.headgate.autoscale.recommend.RecommenderSettings;

/** The autoscaling policies that a backtest compares. */
public enum PolicyKind {
    TWO_WINDOWS("two windows"),
    ONE_WINDOW("one window"),
    LONG_WINDOW("long window"),
    HPA("HPA"),
    VPA("VPA"),
    AUTOPILOT("Autopilot"),
    STATIC("static");

    private final String words;

    PolicyKind(String words) {
        this.words = words;
    }

    @Override
    public String toString() {
        return words;
    }

    /** @param judgedFrom the minute in which judging begins */
    SimulatedPolicy rival(WindowPeaks peaks, RecommenderSettings settings, long judgedFrom) {
        return switch (this) {
            case TWO_WINDOWS -> new WindowPolicy(peaks, settings, Windows.BOTH);
            case ONE_WINDOW -> new WindowPolicy(peaks, settings, Windows.SMALL);
            case LONG_WINDOW -> new WindowPolicy(peaks, settings, Windows.LARGE);
            case HPA -> new HpaPolicy();
            case VPA -> new VpaPolicy();
            case AUTOPILOT -> new AutopilotPolicy();
            case STATIC -> new StaticSizePolicy(judgedFrom);
        };
    }
}
