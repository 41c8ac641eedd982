package io.headgate.cli.drill;

import io.headgate.cli.StoreClientOptions;
import io.headgate.drill.run.DrillStore;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code headgate drill schedule}: runs a plan's scheduled drills. */
@Command(
        name = "schedule",
        description = {
            "Have nodes practise a plan by themselves, at the times that its practice says.",
            "They keep it as it is now: schedule it again when it has changed."
        },
        mixinStandardHelpOptions = true)
final class DrillScheduleCommand implements Callable<Integer> {
    @Mixin
    private DrillCommand.PlanFile plan = new DrillCommand.PlanFile();

    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Option(names = "--remove", description = "Have them do so no more.")
    private boolean isRemoved;

    @Override
    public Integer call() throws InterruptedException {
        return plan.with(valid -> client.withStore(store -> {
            String name = valid.plan().name();
            var drills = new DrillStore(store);
            if (isRemoved) {
                return drills.unschedule(name) ? CommandLine.ExitCode.OK : client.failed(name + " was not scheduled");
            }
            if (valid.plan().practice() == null) {
                return client.failed("practice: missing (expected: practice: { share: 5%, for: 10m, days: [tue] })");
            }
            drills.schedule(name, valid.text());
            client.print("nodes practise " + name + " from now on\n");
            return CommandLine.ExitCode.OK;
        }));
    }
}
