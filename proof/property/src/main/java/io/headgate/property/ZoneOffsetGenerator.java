package io.headgate.property;

import java.time.ZoneOffset;

/**
 * Generates UTC offsets, by default in the whole range of 18 hours to either side. Shrinks towards UTC, then towards
 * whole quarter hours, which nearly all real offsets are. Every other draw has a precision of one second.
 */
public final class ZoneOffsetGenerator extends Generator<ZoneOffset> {
    private static final int QUARTER_SECONDS = 15 * 60;

    private final ZoneOffset min;
    private final ZoneOffset max;

    /**
     * Offsets from {@code min}, the westernmost, to {@code max}. {@link ZoneOffset} itself is ordered the other way
     * round.
     */
    ZoneOffsetGenerator(ZoneOffset min, ZoneOffset max) {
        if (min.getTotalSeconds() > max.getTotalSeconds()) {
            throw new IllegalArgumentException("min: " + min + " (expected: not east of max, " + max + ")");
        }
        this.min = min;
        this.max = max;
    }

    /** This generator with another westernmost offset. */
    public ZoneOffsetGenerator min(ZoneOffset min) {
        return new ZoneOffsetGenerator(min, max);
    }

    /** This generator with another easternmost offset. */
    public ZoneOffsetGenerator max(ZoneOffset max) {
        return new ZoneOffsetGenerator(min, max);
    }

    @Override
    ZoneOffset generate(TestCase testCase) {
        ChoiceRecorder recording = testCase.recording();
        int firstQuarter = Math.ceilDiv(min.getTotalSeconds(), QUARTER_SECONDS);
        int lastQuarter = Math.floorDiv(max.getTotalSeconds(), QUARTER_SECONDS);
        boolean toTheSecond = recording
                .choose(firstQuarter > lastQuarter ? BooleanChoice.Bounds.ALWAYS : BooleanChoice.Bounds.EVEN)
                .value();
        int seconds = toTheSecond
                ? choose(recording, min.getTotalSeconds(), max.getTotalSeconds())
                : choose(recording, firstQuarter, lastQuarter) * QUARTER_SECONDS;
        return ZoneOffset.ofTotalSeconds(seconds);
    }

    private static int choose(ChoiceRecorder recording, int min, int max) {
        return (int) recording.choose(IntegerChoice.Bounds.of(min, max)).value();
    }
}
