package io.headgate.cli.drill;

import static io.headgate.telemetry.TextTable.Column.number;
import static io.headgate.telemetry.TextTable.Column.text;

import io.headgate.cli.StoreClientOptions;
import io.headgate.drill.RunPreview;
import io.headgate.drill.plan.RunKind;
import io.headgate.drill.plan.SiteCapacity;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.run.DrillStore;
import io.headgate.telemetry.TextTable;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code headgate drill preview}: prints the steps of a drill without running them. */
@Command(
        name = "preview",
        description = {
            "Show a plan's steps in order, and how long they took in earlier drills. Changes nothing.",
            "Steps in the same group may run concurrently."
        },
        mixinStandardHelpOptions = true)
final class DrillPreviewCommand implements Callable<Integer> {
    @Mixin
    private DrillCommand.PlanFile plan = new DrillCommand.PlanFile();

    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            description = "failover, disaster, failback, rejoin or practice (default: failover).")
    private RunKind kind = RunKind.FAILOVER;

    @Option(names = "--offline", description = "Do not contact the store; omit autoscaling and earlier durations.")
    private boolean isOffline;

    @Override
    public Integer call() throws InterruptedException {
        return plan.with(valid -> {
            if (isOffline) {
                return show(RunPreview.of(valid.plan(), kind, List.of(), /* scalesFirst= */ false));
            }
            return DrillCommand.withStore(valid.plan(), client, store -> {
                List<DrillReport> reports = new DrillStore(store).reports();
                String to = kind == RunKind.FAILBACK
                        ? valid.plan().from()
                        : valid.plan().to();
                return show(RunPreview.of(
                        valid.plan(),
                        kind,
                        reports,
                        SiteCapacity.of(valid.plan(), store).scales(to)));
            });
        });
    }

    private int show(RunPreview preview) {
        var table = new TextTable(number("GROUP"), text("STEP"), text("DOES"), text("PUT BACK"), number("USUALLY"));
        preview.lines()
                .forEach(line -> table.row(
                        Integer.toString(line.group()),
                        line.step(),
                        line.does(),
                        line.undo(),
                        DrillText.millis(line.expectedMillis())));
        Long expected = preview.expectedMillis();
        client.print(
                table.render()
                        + (expected == null ? "" : "typical total duration: " + DrillText.millis(expected) + "\n"),
                preview);
        return CommandLine.ExitCode.OK;
    }
}
