package io.headgate.console.data;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The periods that charts can show. */
public enum TimeRange {
    QUARTER_HOUR("15m", Duration.ofMinutes(15), Duration.ofSeconds(10), Duration.ofMinutes(5)),
    HOUR("1h", Duration.ofHours(1), Duration.ofSeconds(30), Duration.ofMinutes(15)),
    SIX_HOURS("6h", Duration.ofHours(6), Duration.ofMinutes(3), Duration.ofHours(2));

    private final String word;
    private final Duration length;
    private final Duration step;
    private final Duration tick;

    TimeRange(String word, Duration length, Duration step, Duration tick) {
        this.word = word;
        this.length = length;
        this.step = step;
        this.tick = tick;
    }

    /** Returns the shortest range unless {@code word} names another. */
    public static TimeRange of(String word) {
        return Stream.of(values())
                .filter(range -> range.word.equals(word))
                .findFirst()
                .orElse(QUARTER_HOUR);
    }

    public String word() {
        return word;
    }

    public Duration length() {
        return length;
    }

    /** Returns the time that one point of a chart covers. */
    Duration step() {
        return step;
    }

    /** Returns the distance between two labels of the time axis. */
    public Duration tick() {
        return tick;
    }

    /**
     * Returns the samples of each step in this range by the step's end in milliseconds, including empty steps.
     *
     * @param samples rows with the column {@code time}
     */
    NavigableMap<Long, List<DataRow>> steps(Collection<DataRow> samples, Instant now) {
        long stepMillis = step.toMillis();
        long endMillis = now.toEpochMilli();
        NavigableMap<Long, List<DataRow>> steps = new TreeMap<>();
        for (long at = Math.ceilDiv(endMillis - length.toMillis(), stepMillis) * stepMillis;
                at < endMillis + stepMillis;
                at += stepMillis) {
            steps.put(at, new ArrayList<>());
        }
        for (DataRow sample : samples) {
            Instant time = sample.time("time");
            if (time != null && !time.isAfter(now)) {
                List<DataRow> its = steps.get(Math.ceilDiv(time.toEpochMilli(), stepMillis) * stepMillis);
                if (its != null) {
                    its.add(sample);
                }
            }
        }
        return steps;
    }
}
