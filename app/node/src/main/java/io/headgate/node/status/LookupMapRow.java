package io.headgate.node.status;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.configuration.model.ObjectKind;
import io.headgate.proxy.template.LookupMap;
import io.headgate.telemetry.Relation;
import java.util.List;

/** The status row of an entry of {@code maps}. It has no keys or values, which may be secret. */
final class LookupMapRow {
    static final Relation<LookupMap> RELATION = Relation.<LookupMap>of("map")
            .titled("LOOKUP MAPS")
            .labelled("map", LookupMap::name)
            .with(
                    text("name", "Name of the map.", LookupMap::name, shown("NAME")),
                    text(
                            "match",
                            "exact, host, prefix or network.",
                            map -> map.match().word(),
                            shown("MATCH")),
                    count(
                            "entries",
                            "Entries of the map, including those of its file.",
                            LookupMap::entryCount,
                            gauge("headgate_map_entries"),
                            shown("ENTRIES")),
                    count("patterns", "Regular expressions of the map.", LookupMap::patternCount, shown("PATTERNS")));

    private LookupMapRow() {}

    static List<LookupMap> of(NodeStatus status) {
        NodeState.InForce active = status.state().inForce();
        return active == null ? List.of() : active.configuration().all(ObjectKind.MAPS);
    }
}
