package io.headgate.node.memory;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.word;

import io.headgate.process.MemorySample;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.memory.NodeMemory;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.StatusColumn;
import java.util.ArrayList;
import java.util.List;

/** The status row of one use of a node's memory. Reservations are estimates of parts of what is measured. */
public record MemoryUseRow(String use, String kind, long bytes) {
    private static final String MEASURED = "measured";
    private static final String RESERVED = "reserved";

    public static final Relation<MemoryUseRow> RELATION = Relation.<MemoryUseRow>of("memoryUse")
            .labelled("use", MemoryUseRow::use)
            .labelled("kind", MemoryUseRow::kind)
            .with(
                    text("use", "What the memory is used for.", MemoryUseRow::use),
                    word(
                            "kind",
                            "Whether it is measured, or reserved by traffic. Reservations are part of the measured.",
                            List.of(MEASURED, RESERVED),
                            MemoryUseRow::kind),
                    StatusColumn.bytes(
                            "bytes",
                            "Memory by use: measured, or reserved by traffic as a part of that.",
                            MemoryUseRow::bytes,
                            gauge("headgate_memory_bytes")));

    static List<MemoryUseRow> all(MemorySample sample, long cacheBytes, NodeMemory memory) {
        long directBytes = sample.reading().direct().usedBytes();
        long restBytes = sample.residentBytes() - sample.heapBytes() - directBytes - cacheBytes;
        List<MemoryUseRow> rows = new ArrayList<>(List.of(
                new MemoryUseRow("heap", MEASURED, sample.heapBytes()),
                new MemoryUseRow("direct", MEASURED, directBytes),
                new MemoryUseRow("cache", MEASURED, cacheBytes),
                new MemoryUseRow("native", MEASURED, Math.max(0, restBytes)),
                new MemoryUseRow("sockets", MEASURED, sample.socketBytes()),
                new MemoryUseRow("others", MEASURED, sample.otherBytes())));
        for (MemoryUse use : MemoryUse.values()) {
            rows.add(new MemoryUseRow(MemoryRow.word(use), RESERVED, memory.reservedBytes(use)));
        }
        return rows;
    }
}
