package io.headgate.cli.drill;

import io.headgate.base.DurableFiles;
import io.headgate.base.ErrorText;
import io.headgate.cli.StoreClientOptions;
import io.headgate.drill.report.DrillPage;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.run.DrillStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code headgate drill report}: prints or exports the report of a drill run. */
@Command(name = "report", description = "Show a drill's verdict and report.", mixinStandardHelpOptions = true)
final class DrillReportCommand implements Callable<Integer> {
    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "DRILL",
            description = "The drill's number (default: the latest).")
    private @Nullable Long id;

    @Option(names = "--html", paramLabel = "FILE", description = "Also write the report as an HTML page.")
    private @Nullable Path page;

    @Override
    public Integer call() throws InterruptedException {
        return client.withStore(store -> {
            var drills = new DrillStore(store);
            Optional<DrillReport> report =
                    id == null ? drills.reports().stream().findFirst() : drills.report(id);
            if (report.isEmpty()) {
                return client.failed((id == null ? "No drill has a report." : "Drill " + id + " has no report.")
                        + " Run headgate drill status to list the drills.");
            }
            try {
                if (page != null) {
                    DurableFiles.replaceTarget(
                            page, DrillPage.html(report.get(), DrillConsole.history(drills, report.get())));
                }
            } catch (IOException e) {
                return client.failed(ErrorText.of(e));
            }
            client.print(DrillText.report(report.get()), report.get());
            return CommandLine.ExitCode.OK;
        });
    }
}
