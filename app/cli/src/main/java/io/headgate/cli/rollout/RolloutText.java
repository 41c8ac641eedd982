package io.headgate.cli.rollout;

import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.rollout.state.RolloutStage;
import io.headgate.rollout.state.RolloutView;
import io.headgate.telemetry.DisplayText;
import io.headgate.telemetry.TextTable;
import io.headgate.telemetry.TextTable.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** The output of {@code headgate rollout status} for people. Stateless. */
final class RolloutText {
    private RolloutText() {}

    static String of(RolloutView rollout) {
        List<String> lines = new ArrayList<>();
        lines.add(rollout.summary());
        rollout.evidence().forEach(evidence -> lines.add("  " + evidence.words()));
        lines.add("change of " + rollout.objects() + " on revision " + rollout.base() + ", by " + rollout.author()
                + " at " + rollout.time() + (rollout.message().isEmpty() ? "" : ": " + rollout.message()));
        String heading =
                lines.stream().map(line -> DisplayText.text(line) + "\n").collect(Collectors.joining());
        return heading + section(stages(rollout)) + section(nodes(rollout));
    }

    private static String section(TextTable table) {
        return table.isEmpty() ? "" : "\n" + table.render();
    }

    private static TextTable stages(RolloutView rollout) {
        var table = new TextTable(Column.text("STAGE"), Column.text("NODES"), Column.text("RESULT"));
        for (int index = 0; index < rollout.stages().size(); index++) {
            RolloutStage stage = rollout.stages().get(index);
            boolean isCurrent = index + 1 == rollout.stage() && stage.verdict() == RolloutStage.Verdict.PENDING;
            table.row(
                    (index + 1) + " " + stage.name(),
                    ProblemCollector.listed(stage.nodes()),
                    isCurrent ? rollout.state() : stage.words());
        }
        return table;
    }

    private static TextTable nodes(RolloutView rollout) {
        var table = new TextTable(
                Column.text("NODE"),
                Column.text("SITE"),
                Column.text("SERVING"),
                Column.number("WATCHED"),
                Column.number("REQUESTS"),
                Column.text("SUSPECT"));
        for (RolloutView.Node node : rollout.nodes()) {
            table.row(
                    node.node(),
                    Objects.requireNonNullElse(node.site(), "-"),
                    node.serving().toString(),
                    node.seconds() + " of " + rollout.bakeSeconds() + " s",
                    Long.toString(node.successes()),
                    node.anomalies().isEmpty()
                            ? "-"
                            : node.anomalies().getFirst().words());
        }
        return table;
    }
}
