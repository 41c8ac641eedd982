package io.headgate.console.pages;

import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.console.data.AttentionItem;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.Href;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.RunbookSection;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Button;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.PageView;
import io.headgate.rollout.analysis.SignalAnomaly;
import io.headgate.rollout.state.RolloutResult.Evidence;
import io.headgate.rollout.state.RolloutStage;
import io.headgate.rollout.state.RolloutView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The running or last rollout of a fleet or probation of a file, and the notices of it on other pages. Stateless. */
final class RolloutPage {
    /** How long a rollback needs attention, unless another rollout starts. */
    private static final Duration ROLLBACK_NOTICE = Duration.ofDays(1);

    /** The time that a node gets to leave the candidate of a finished rollout. */
    private static final Duration REVERT_TIMEOUT = Duration.ofSeconds(30);

    private RolloutPage() {}

    static PageView render(PageRequest request) throws InterruptedException {
        RolloutView rollout = request.required(request.data().rollout()).orElse(null);
        var view = new PageView(rollout == null ? "Rollout" : "Rollout " + rollout.number());
        if (request.sources().store() != null) {
            view.add(ConfigurationPages.tabs(request));
        }
        if (rollout == null) {
            return view.add(new Banner(StatusLevel.NEUTRAL, "No rollout has run yet."))
                    .addUnlessEmpty(canaries(request));
        }
        return view.buttons(actions(request, rollout))
                .add(new Banner(level(rollout.state()), sentence(rollout.summary())))
                .add(facts(request, rollout))
                .addUnlessEmpty(evidence(request, rollout))
                .addUnlessEmpty(stages(request, rollout))
                .addUnlessEmpty(nodes(request, rollout))
                .addUnlessEmpty(canaries(request));
    }

    /** A canary has several rows while nodes disagree about it, as when one of them has lost the store. */
    private static DataTable<RowGroup> canaries(PageRequest request) throws InterruptedException {
        List<DataRow> rows = request.fleet().rows().rows("backend_canaries");
        return new DataTable<>("Backend canaries", RowGroup.of(rows, "name", "state", "percent"))
                .paged(request.self(), "canaries")
                .keyedBy(row -> row.text("name") + " " + row.text("state") + " " + row.text("percent"))
                .column("Canary", row -> Cell.of(row.text("name")))
                .column("Old pool", row -> Cell.of(row.text("old_pool")))
                .column("State", row -> Cell.badge(level(row.text("state")), row.text("state")))
                .number("Share", row -> Cell.of(row.first().count("percent") + "%"))
                .column("Reason", row -> Cell.of(row.anyText("reason")))
                .column("Evidence", row -> Cell.of(String.join("; ", row.first().texts("evidence"))))
                .column("Nodes", row -> Cell.of(row.nodes()));
    }

    /** Adds a banner and a link to a page while a rollout runs. It needs no store. */
    static void addNotice(PageRequest request, FleetSnapshot fleet, PageView view) {
        ownStatus(request, fleet)
                .filter(status -> isRunning(status.text("rollout_state")))
                .ifPresent(status -> view.buttons(List.of(Button.of("Show the rollout", Href.to("rollout"))))
                        .add(new Banner(
                                level(status.text("rollout_state")),
                                "A change of " + status.text("rollout_objects") + " is being rolled out.",
                                List.of(sentence(status.text("rollout_summary"))))));
    }

    /** Returns a recent rollback, and the nodes that still serve the candidate of a finished rollout. */
    static List<AttentionItem> attention(PageRequest request, FleetSnapshot fleet) {
        List<AttentionItem> items = new ArrayList<>();
        ownStatus(request, fleet)
                .filter(status -> status.text("rollout_state").equals("rolled-back")
                        && !status.hasPassed(
                                "rollout_result_time", request.now().minus(ROLLBACK_NOTICE)))
                .ifPresent(status -> items.add(new AttentionItem(
                        StatusLevel.WARNING,
                        "A change of " + status.text("rollout_objects") + " was rolled back",
                        sentence(status.text("rollout_summary")),
                        Href.to("rollout"),
                        RunbookSection.ROLLED_BACK)));
        for (DataRow status : fleet.rows().rows("nodes")) {
            if (status.flag("rollout_is_candidate")
                    && status.hasPassed("rollout_result_time", request.now().minus(REVERT_TIMEOUT))) {
                items.add(new AttentionItem(
                        StatusLevel.BAD,
                        "Node " + status.text("node") + " still serves the candidate of a finished rollout",
                        sentence(status.text("rollout_summary")),
                        Href.to("node", status.text("node")),
                        RunbookSection.NOT_REVERTED));
            }
        }
        return items;
    }

    private static Optional<DataRow> ownStatus(PageRequest request, FleetSnapshot fleet) {
        return fleet.rows().where("nodes", "node", request.sources().node()).stream()
                .findFirst();
    }

    private static boolean isRunning(String state) {
        return state.equals("running") || state.equals("paused");
    }

    private static StatusLevel level(String state) {
        return switch (state) {
            case "promoted" -> StatusLevel.GOOD;
            case "paused" -> StatusLevel.WARNING;
            case "rolled-back", "failed" -> StatusLevel.BAD;
            default -> StatusLevel.NEUTRAL;
        };
    }

    /** Capitalises the summary of a rollout. */
    static String sentence(String summary) {
        return summary.replaceFirst("^rollout", "Rollout");
    }

    private static List<Button> actions(PageRequest request, RolloutView rollout) {
        List<ConsoleAction> actions = switch (rollout.state()) {
            case "running" ->
                List.of(ConsoleAction.PAUSE_ROLLOUT, ConsoleAction.PROMOTE_ROLLOUT, ConsoleAction.ABORT_ROLLOUT);
            case "paused" -> List.of(ConsoleAction.PROMOTE_ROLLOUT, ConsoleAction.ABORT_ROLLOUT);
            default -> List.of();
        };
        return actions.stream()
                .flatMap(action -> action.button(request, Long.toString(rollout.number())).stream())
                .toList();
    }

    private static Cards facts(PageRequest request, RolloutView rollout) {
        Cards facts = Cards.facts()
                .add("Objects", Cell.code(rollout.objects()))
                .add("Author", Cell.of(rollout.author()))
                .add("Started", request.time(DataRow.parseTime(rollout.time())))
                .add("Reason", Cell.of(rollout.message()))
                .add("Bake time", Cell.of(Formats.duration(Duration.ofSeconds(rollout.bakeSeconds()))));
        if (request.sources().store() == null) {
            return facts; // The revisions of a file have no pages.
        }
        facts.add("Based on", ConfigurationPages.revisionLink(rollout.base()));
        return rollout.revision() == 0
                ? facts
                : facts.add("Promoted to", ConfigurationPages.revisionLink(rollout.revision()));
    }

    private static DataTable<Evidence> evidence(PageRequest request, RolloutView rollout) {
        return new DataTable<>("Evidence", rollout.evidence())
                .paged(request.self(), "evidence")
                .column("Node", found -> Cell.of(found.node()))
                .column(
                        "Signal",
                        found -> Cell.badge(
                                StatusLevel.BAD, found.anomaly().signal().word()))
                .column("Finding", found -> Cell.of(found.anomaly().words()))
                .column("Not seen on", found -> Cell.of(String.join(", ", found.comparedWith())));
    }

    private static DataTable<Integer> stages(PageRequest request, RolloutView rollout) {
        List<RolloutStage> stages = rollout.stages();
        return new DataTable<>(
                        "Stages", IntStream.range(0, stages.size()).boxed().toList())
                .paged(request.self(), "stages")
                .column(
                        "Stage",
                        index -> Cell.of((index + 1) + ". " + stages.get(index).name()))
                .column(
                        "Nodes",
                        index -> Cell.of(
                                ProblemCollector.listed(stages.get(index).nodes())))
                .column("Result", index -> result(rollout, index));
    }

    private static Cell result(RolloutView rollout, int index) {
        RolloutStage stage = rollout.stages().get(index);
        String verdict = stage.verdict().toString();
        String requests = Formats.count(stage.requests(), "request");
        return switch (stage.verdict()) {
            case PENDING ->
                index + 1 == rollout.stage()
                        ? Cell.badge(level(rollout.state()), rollout.state())
                        : Cell.of(isRunning(rollout.state()) ? verdict : "not run");
            case PASSED -> Cell.badge(StatusLevel.GOOD, verdict).withNote(requests);
            case UNVERIFIED ->
                Cell.badge(StatusLevel.WARNING, verdict).withNote("no check failed, but only " + requests);
            case SKIPPED -> Cell.badge(StatusLevel.NEUTRAL, verdict);
        };
    }

    private static DataTable<RolloutView.Node> nodes(PageRequest request, RolloutView rollout) {
        return new DataTable<>("Nodes", rollout.nodes())
                .paged(request.self(), "nodes")
                .keyedBy(RolloutView.Node::node)
                .column("Node", node -> Cell.of(node.node()).linkedTo(Href.to("node", node.node())))
                .column("Site", node -> Cell.of(Objects.requireNonNullElse(node.site(), "")))
                .column("Serving", node -> Cell.of(node.serving().toString()))
                .number("Watched", node -> Cell.of(node.seconds() + " of " + rollout.bakeSeconds() + " s"))
                .number("Requests", node -> Cell.of(node.successes()))
                .column(
                        "Suspect",
                        node -> Cell.of(node.anomalies().stream()
                                .map(SignalAnomaly::words)
                                .collect(Collectors.joining("; "))));
    }
}
