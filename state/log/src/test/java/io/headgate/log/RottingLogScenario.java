package io.headgate.log;

/** A log on a disk that may corrupt stored data. */
public final class RottingLogScenario extends LogScenario {
    public RottingLogScenario() {
        super(/* rots= */ true);
    }
}
