package io.headgate.steering.node;

import io.headgate.base.ErrorText;
import io.headgate.steering.status.MapEntryRow;
import io.headgate.steering.status.MapVersionRow;
import io.headgate.store.Unavailable;
import io.headgate.systables.RelationTables;
import io.headgate.systables.SystemTableDefinition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The SQL tables of the versions and entries of measured maps. All nodes have the same rows. Stateless. */
final class SteeringTables {
    private SteeringTables() {}

    /** @param runtime supplies null while the node has no measured map */
    static List<SystemTableDefinition> of(Supplier<@Nullable SteeringRuntime> runtime) {
        List<SystemTableDefinition> tables = new ArrayList<>(RelationTables.of(
                "measured_map_versions",
                "Retained versions of measured DNS maps.",
                MapVersionRow.RELATION,
                _ -> versions(runtime.get())));
        tables.addAll(RelationTables.streaming(
                "measured_map_entries",
                "Networks and regions of the measured DNS maps that this node serves, or shows in shadow mode.",
                MapEntryRow.RELATION,
                _ -> entries(runtime.get())));
        return tables;
    }

    private static List<MapVersionRow> versions(@Nullable SteeringRuntime running) {
        List<MapVersionRow> rows = new ArrayList<>();
        if (running != null) {
            try {
                for (String name : running.served().all().keySet()) {
                    rows.addAll(running.history(name));
                }
            } catch (IOException e) {
                throw new Unavailable(Unavailable.Reason.STOPPED, /* definite= */ true, ErrorText.of(e), e);
            }
        }
        return rows;
    }

    private static Stream<MapEntryRow> entries(@Nullable SteeringRuntime running) {
        return running == null
                ? Stream.empty()
                : running.served().all().values().stream()
                        .flatMap(map -> MapEntryListing.of(map.scope(), map.shownMap())
                                .map(each -> each.row(map.shownVersion().number())));
    }
}
