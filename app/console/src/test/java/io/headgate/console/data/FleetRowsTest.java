package io.headgate.console.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.console.data.MissingNode.Cause;
import io.headgate.console.view.PageView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FleetRowsTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final String KEPT = "traffic_series_kept";

    /** Returns the result of a query at a second, to which node a has responded, and b unless it is silent. */
    private static FleetRows query(int second, boolean isSilent, @Nullable FleetRows previous) {
        List<DataRow> rows = (isSilent ? Stream.of("a") : Stream.of("a", "b"))
                .map(node -> DataRow.of(Map.of("node", node, "second", second)))
                .toList();
        return new FleetRows(
                Map.of(KEPT, rows),
                isSilent ? Map.of("b", "timeout") : Map.of(),
                List.of("b"),
                previous,
                START.plusSeconds(second));
    }

    private static List<Long> seconds(FleetRows rows) {
        return rows.rows(KEPT).stream().map(row -> row.count("second")).toList();
    }

    @Test
    void aSilentNodeKeepsItsLastRowsWithTheirTimeForFiveMinutes() {
        FleetRows slow = query(20, true, query(10, true, query(0, false, null)));

        assertThat(seconds(slow)).containsExactly(20L, 0L);
        assertThat(slow.missingNodes()).containsExactly(new MissingNode("b", Cause.SILENT, "timeout", START));

        FleetRows late = query(301, true, slow);
        assertThat(seconds(late)).containsExactly(301L);
        assertThat(late.missingNodes()).containsExactly(new MissingNode("b", Cause.SILENT, "timeout", null));

        FleetRows back = query(30, false, slow);
        assertThat(seconds(back)).containsExactly(30L, 30L);
        assertThat(back.missingNodes()).isEmpty();
    }

    @Test
    void aNodeThatRespondsWithoutRatesRunsAnEarlierRelease() {
        var rows = new FleetRows(
                Map.of(KEPT, List.of(DataRow.of(Map.of("node", "a")))), Map.of(), List.of("b"), null, START);

        assertThat(rows.missingNodes()).containsExactly(new MissingNode("b", Cause.OUTDATED, "", null));
        assertThat(rows.silence("b")).isNull();
    }

    @Test
    void thePageNamesEachMissingNodeAndTheAgeOfItsRows() {
        List<MissingNode> missing = List.of(
                new MissingNode("a", Cause.SILENT, "timeout", START.minusSeconds(12)),
                new MissingNode("b", Cause.SILENT, "timeout", null),
                new MissingNode("c", Cause.LOST, "", null),
                new MissingNode("d", Cause.OUTDATED, "", null));

        assertThat(new PageView("Any").html(new PageView.Frame("", "", "", false, List.of(), missing, START), true))
                .containsSubsequence(
                        "4 nodes",
                        "Node a does not respond",
                        "from 12 s ago",
                        "Node b does not respond",
                        "omit it",
                        "Node c is lost",
                        "Node d runs an earlier release");
    }
}
