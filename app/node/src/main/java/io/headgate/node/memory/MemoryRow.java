package io.headgate.node.memory;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.notInJson;
import static io.headgate.telemetry.StatusColumn.bytes;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.counts;
import static io.headgate.telemetry.StatusColumn.optionalText;

import io.headgate.process.MemorySample;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryReading;
import io.headgate.proxy.memory.NodeMemory;
import io.headgate.proxy.memory.ShedAction;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.StatusColumn;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The status row of a node's memory.
 *
 * @param scarcest the name of the ceiling that is closest to its capacity
 * @param ceiling that one; for the process, with the windows that QUIC may still fill
 */
public record MemoryRow(
        long limitBytes,
        String scarcest,
        MemoryReading.Ceiling ceiling,
        MemoryPressure pressure,
        Map<String, Long> shed) {
    private static final String PROCESS = "process";
    private static final String DIRECT = "direct";
    private static final String HEAP = "heap";

    public static final Relation<MemoryRow> RELATION = Relation.<MemoryRow>of("memory")
            .with(
                    bytes(
                            "limitBytes",
                            "The lowest of the cgroup's limit, the machine's memory and -XX:MaxRAM.",
                            MemoryRow::limitBytes,
                            gauge("headgate_memory_limit_bytes")),
                    StatusColumn.word(
                            "scarcest",
                            "The memory that is closest to its capacity.",
                            List.of(PROCESS, DIRECT, HEAP),
                            MemoryRow::scarcest),
                    bytes(
                            "usedBytes",
                            "Use of the scarcest memory: that of the process, the direct buffers or the live heap.",
                            row -> row.ceiling.usedBytes(),
                            gauge("headgate_memory_used_bytes")),
                    bytes(
                            "capacityBytes",
                            "Capacity of the scarcest memory, after margins and other processes.",
                            row -> row.ceiling.capacityBytes(),
                            gauge("headgate_memory_capacity_bytes")),
                    StatusColumn.word(
                            "pressure",
                            "Level of memory pressure.",
                            Arrays.stream(MemoryPressure.values())
                                    .map(MemoryRow::word)
                                    .toList(),
                            row -> word(row.pressure)),
                    count(
                            "level",
                            "Memory pressure: 0 none, 1 shrink, 2 narrow, 3 slow, 4 reject, 5 close, 6 full.",
                            row -> row.pressure.number(),
                            gauge("headgate_memory_pressure"),
                            notInJson()),
                    optionalText(
                            "shedding",
                            "What this level adds to the earlier ones; null without pressure.",
                            row -> row.pressure == MemoryPressure.NONE ? null : row.pressure.effect()),
                    counts(
                            "shed",
                            "Connections and requests given up for lack of memory, by action.",
                            MemoryRow::shed,
                            counter("headgate_memory_shed_total").by("action")));

    static MemoryRow of(MemorySample sample, NodeMemory memory) {
        MemoryReading reading = sample.reading();
        var process = new MemoryReading.Ceiling(
                reading.process().usedBytes() + memory.unmeasuredBytes(),
                reading.process().capacityBytes());
        Map.Entry<String, MemoryReading.Ceiling> scarcest = List.of(
                        Map.entry(PROCESS, process),
                        Map.entry(DIRECT, reading.direct()),
                        Map.entry(HEAP, reading.heap()))
                .stream()
                .max(Comparator.comparingDouble(each -> (double) each.getValue().usedBytes()
                        / Math.max(1, each.getValue().capacityBytes())))
                .orElseThrow();
        Map<String, Long> shed = new LinkedHashMap<>();
        for (ShedAction action : ShedAction.values()) {
            shed.put(word(action), memory.counted(action));
        }
        return new MemoryRow(reading.limitBytes(), scarcest.getKey(), scarcest.getValue(), memory.pressure(), shed);
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String describeUse() {
        return "%d of %d MiB of %s memory are in use"
                .formatted(ceiling.usedBytes() >> 20, ceiling.capacityBytes() >> 20, scarcest);
    }
}
