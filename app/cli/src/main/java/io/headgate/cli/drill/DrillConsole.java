package io.headgate.cli.drill;

import io.headgate.base.DurableFiles;
import io.headgate.base.ErrorText;
import io.headgate.cli.StoreClientOptions;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.drill.DrillCoordinator;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.report.DrillPage;
import io.headgate.drill.report.DrillReport;
import io.headgate.drill.run.DrillStore;
import io.headgate.drill.run.OperatorSignal;
import io.headgate.store.Store;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options, prompts and final output shared by the commands that run a drill. */
final class DrillConsole {
    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Option(names = "--yes", description = "Answer yes to every confirmation.")
    private boolean isYes;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Also write the report, with a timeline, as an HTML page.")
    private @Nullable Path page;

    @Option(
            names = "--folder",
            paramLabel = "DIR",
            description = "Directory for copies, logs and the journal (default: ~/.local/state/headgate/drills).")
    private Path folder = DrillCommand.folder();

    /** A drill that is carried out. */
    @FunctionalInterface
    interface Work {
        DrillReport with(DrillCoordinator drills) throws IOException, InterruptedException;
    }

    StoreClientOptions client() {
        return client;
    }

    /** Carries out a drill whose journal others need. */
    int runKept(DrillPlan plan, Work work) throws InterruptedException {
        return DrillCommand.withJournal(plan, folder, client, store -> runResumable(store, work));
    }

    /** Carries out one that ends with this process. */
    int runHere(DrillPlan plan, Work work) throws InterruptedException {
        return DrillCommand.withStore(plan, client, store -> run(store, work));
    }

    /** Carries out one of which only the nodes' store knows the plan. */
    int runShared(Work work) throws InterruptedException {
        return client.withStore(store -> runResumable(store, work));
    }

    /** A signal ends only the runner. The hint does not read the store, which might delay the exit. */
    private int runResumable(Store store, Work work) throws InterruptedException {
        var hint = new Thread(
                () -> client.warn("Interrupted. A drill that has started is still open: continue it with headgate"
                        + " drill resume, or roll it back with headgate drill stop."),
                "drill-hint");
        Runtime.getRuntime().addShutdownHook(hint);
        try {
            return run(store, work);
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(hint);
            } catch (IllegalStateException _) {
                // The process is already exiting, and prints the hint.
            }
        }
    }

    /** Gives the exit code: 0 if it went as planned. */
    private int run(Store store, Work work) throws InterruptedException {
        var drills = new DrillStore(store);
        var around = new DrillCoordinator.Environment(
                store,
                folder,
                client.author(),
                DrillCommand.headgate(),
                (run, step, question) -> ask(drills, run, step, question),
                client::warn);
        try {
            DrillReport report = work.with(new DrillCoordinator(around, client.clock()));
            if (page != null) {
                DurableFiles.replaceTarget(page, DrillPage.html(report, history(drills, report)));
            }
            client.print(DrillText.report(report), report);
            return report.succeeded() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
        } catch (ConfigRejectedException refused) {
            return client.failed(refused.reasons().toArray(String[]::new));
        } catch (IOException e) {
            return client.failed(ErrorText.of(e));
        }
    }

    static List<DrillReport> history(DrillStore drills, DrillReport report) {
        return drills.reports().stream()
                .filter(each -> each.run().plan().equals(report.run().plan()))
                .toList();
    }

    /** Java 25 has no console where there is no terminal, as Java 21 had none; those between had one. */
    @SuppressWarnings("SystemConsoleNull")
    private void ask(DrillStore drills, long run, String step, String question) {
        client.warn(step + ": " + question);
        if (isYes) {
            drills.say(run, new OperatorSignal(OperatorSignal.YES, step, client.author()));
            return;
        }
        client.warn("Type yes or no, or run: headgate drill confirm " + step);
        Console console = System.console();
        if (console != null && console.isTerminal()) {
            // A line cannot be waited for with an end, and the process must not wait for this one.
            Thread.ofPlatform().daemon().name("drill-question").start(() -> listen(console, drills, run, step));
        }
    }

    private void listen(Console console, DrillStore drills, long run, String step) {
        for (String line = console.readLine(); line != null; line = console.readLine()) {
            String word = line.strip().toLowerCase(Locale.ROOT);
            if (word.equals("yes") || word.equals("no")) {
                drills.say(
                        run,
                        new OperatorSignal(
                                word.equals("yes") ? OperatorSignal.YES : OperatorSignal.NO, step, client.author()));
                return;
            }
            console.printf("Type yes or no.%n");
        }
    }
}
