package io.headgate.console.data;

import java.time.Instant;
import java.util.AbstractList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The events of all nodes, newest first. Immutable. */
public final class FleetEvents extends AbstractList<DataRow> implements FleetData {
    private static final String TABLE = "events";

    private final FleetRows rows;
    private final List<DataRow> events;

    /** Queries all nodes. Blocks. */
    FleetEvents(ConsoleSources sources, @Nullable FleetEvents previous, Instant now) {
        rows = FleetRows.renew(sources, Set.of(TABLE), previous == null ? null : previous.rows, now);
        events = rows.rows(TABLE).reversed().stream()
                .sorted(Comparator.comparing(
                        row -> Objects.requireNonNullElse(row.time("time"), Instant.EPOCH), Comparator.reverseOrder()))
                .toList();
    }

    @Override
    public DataRow get(int index) {
        return events.get(index);
    }

    @Override
    public int size() {
        return events.size();
    }

    @Override
    public List<MissingNode> missingNodes() {
        return rows.missingNodes();
    }
}
