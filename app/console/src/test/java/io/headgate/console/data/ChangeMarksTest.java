package io.headgate.console.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.headgate.console.data.ChangeMark.Kind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChangeMarksTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private static DataRow rolloutEvent(int second, String message) {
        return DataRow.of(Map.of(
                "time",
                START.plusSeconds(second).toString(),
                "kind",
                "rollout",
                "message",
                message,
                "fields",
                "{\"rollout\":7,\"state\":\"running\"}"));
    }

    @Test
    void revisionsDrainsAndTheStagesOfRolloutsAreMarkedOnce() {
        DataRow drain = DataRow.of(Map.of(
                "time",
                START.plusSeconds(11).toString(),
                "revision",
                2,
                "objects",
                List.of(),
                "drains",
                List.of("site east is drained")));
        List<DataRow> events = List.of(
                rolloutEvent(20, "rollout 7: stage 1 of 2"),
                rolloutEvent(21, "rollout 7: stage 1 of 2; waiting for traffic"),
                rolloutEvent(30, "rollout 7 is aborted"));
        List<ConfigHistory.Entry> revisions = List.of(
                new ConfigHistory.Entry(2, START.plusSeconds(10), "bob", "power", List.of("sites/east")),
                new ConfigHistory.Entry(1, START, "alice", "", List.of("pools/api")));

        List<ChangeMark> marks =
                ChangeMarks.of(Map.of("config_changes", List.of(drain), "events", events), revisions, null, null);

        assertThat(marks)
                .extracting(ChangeMark::kind, ChangeMark::title, ChangeMark::author)
                .containsExactly(
                        tuple(Kind.ROLLOUT, "Rollout 7 is aborted", ""),
                        tuple(Kind.ROLLOUT, "Rollout 7: stage 1 of 2", ""),
                        tuple(Kind.DRAIN, "Revision 2: site east is drained", "bob"),
                        tuple(Kind.CONFIGURATION, "Revision 1: pools/api", "alice"));
        assertThat(marks.getLast().link()).hasToString("./revision?number=1");
    }
}
