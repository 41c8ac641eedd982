package io.headgate.node.memory;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;

/** Logs each level that an episode of memory pressure reaches for the first time, and its end. One thread. */
final class PressureLog {
    /** The pressure moves between levels several times per second, so an episode ends only after this time without. */
    private static final long CALM_NANOS = 10_000_000_000L;

    private final EventLog events;
    private MemoryPressure highest = MemoryPressure.NONE;
    private long pressedNanos;

    PressureLog(EventLog events) {
        this.events = events;
    }

    void step(MemoryRow now, long nowNanos) {
        MemoryPressure pressure = now.pressure();
        if (pressure != MemoryPressure.NONE) {
            pressedNanos = nowNanos;
        }
        if (!highest.isAtLeast(pressure)) {
            highest = pressure;
            publish(pressure, "memory is short: " + now.describeUse() + ", so " + pressure.effect());
        } else if (highest != MemoryPressure.NONE && nowNanos - pressedNanos >= CALM_NANOS) {
            highest = MemoryPressure.NONE;
            publish(pressure, "memory pressure has ended");
        }
    }

    private void publish(MemoryPressure pressure, String text) {
        events.publish(NodeEvent.Kind.MEMORY, text, fields(entry("pressure", MemoryRow.word(pressure))));
    }
}
