package io.headgate.cli.scale;

import static io.headgate.telemetry.TextTable.Column.number;
import static io.headgate.telemetry.TextTable.Column.text;

import io.headgate.autoscale.backtest.Backtest;
import io.headgate.autoscale.backtest.BacktestConclusion;
import io.headgate.autoscale.backtest.BacktestOptions;
import io.headgate.autoscale.backtest.BacktestPage;
import io.headgate.autoscale.backtest.BacktestReport;
import io.headgate.autoscale.backtest.BacktestReport.Outcome;
import io.headgate.autoscale.backtest.BacktestReport.Service;
import io.headgate.autoscale.backtest.CapacityPrice;
import io.headgate.base.DurableFiles;
import io.headgate.base.Json;
import io.headgate.cli.CommandError;
import io.headgate.cli.DurationConverter;
import io.headgate.cli.OutputOption;
import io.headgate.cli.ProgressReporter;
import io.headgate.telemetry.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate scale backtest}: replays recorded load against autoscaling policies and compares them. */
@Command(
        name = "backtest",
        description = {
            "Replay recorded load and compare the cost of autoscaling policies.",
            "A trace is a CSV file with a time column and either one numeric column per service, or a text column"
                    + " that names each row's service. JSON from Prometheus or CloudWatch is accepted too."
        },
        mixinStandardHelpOptions = true)
final class ScaleBacktestCommand implements Callable<Integer> {
    private static final int MAX_ROWS = 20;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(arity = "1..*", paramLabel = "TRACE", description = "Files with the services' resource usage.")
    private List<Path> traces = List.of();

    @Mixin
    private ScaleCommand.TraceOptions options = new ScaleCommand.TraceOptions();

    @Option(
            names = "--start-up",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Time until new capacity serves requests (default: 3m).")
    private Duration startUp = BacktestOptions.DEFAULT.startUp();

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Initial part of each trace that is not scored (default: 30h).")
    private Duration warmUp = BacktestOptions.DEFAULT.warmUp();

    @Option(
            names = "--step",
            paramLabel = "N",
            description = "Capacity of one replica, in the trace's unit (default: a twentieth of the peak load during"
                    + " the warm-up).")
    private @Nullable Double step;

    @Option(
            names = "--lost",
            paramLabel = "PERCENT",
            description = "Percentage of the load that may go unserved. Each policy is shown with its cheapest setting"
                    + " within this bound (default: ${DEFAULT-VALUE}).")
    private double lostPercent = 0.1;

    @Option(
            names = "--no-spend-budget",
            description = "Run the forecast policy without spend-budget: true, as a configuration does by default.")
    private boolean keepsBudget;

    @Option(
            names = "--price",
            paramLabel = "AMOUNT",
            description = "Price of one unit of the traces, such as a core, for one hour. Adds monthly costs to the"
                    + " table and the report. All traces must have the same unit.")
    private @Nullable Double pricePerUnitHour;

    @Option(names = "--currency", paramLabel = "LABEL", description = "Currency of --price, such as EUR or USD.")
    private String currency = "";

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Write an HTML report with the conclusion, the configuration and charts.")
    private @Nullable Path report;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "table, or json with every setting of every policy (default: table).")
    private OutputOption.Format output = OutputOption.Format.TABLE;

    @Override
    public Integer call() {
        CapacityPrice price = price();
        try (ProgressReporter work = ProgressReporter.on(spec)) {
            var backtest = new Backtest(backtestOptions());
            for (Path trace : traces) {
                work.isAt(() -> String.format(
                        Locale.ROOT, "%s: replayed %.1f million service-minutes", trace, backtest.minutes() / 1e6));
                backtest.read(trace, options.reader());
            }
            boolean showsPlots = report != null || output == OutputOption.Format.JSON;
            BacktestReport found = showsPlots ? backtest.report() : backtest.reportWithoutPlots();
            if (report != null) {
                DurableFiles.replaceTarget(report, BacktestPage.html(found, price));
            }
            print(found, price);
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            return CommandError.say(spec, e);
        } catch (IllegalArgumentException e) {
            return CommandError.say(spec, String.valueOf(e.getMessage()));
        }
    }

    private BacktestOptions backtestOptions() {
        try {
            return new BacktestOptions(options.settings(), startUp, warmUp, step, lostPercent / 100, !keepsBudget);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private @Nullable CapacityPrice price() {
        if (pricePerUnitHour == null && !currency.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--currency needs --price");
        }
        try {
            return pricePerUnitHour == null ? null : new CapacityPrice(pricePerUnitHour, currency);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private void print(BacktestReport found, @Nullable CapacityPrice price) {
        PrintWriter out = spec.commandLine().getOut();
        switch (output) {
            case TABLE -> out.print(summary(found, price));
            case JSON -> out.print(new String(Json.page(found), StandardCharsets.UTF_8));
        }
        out.flush();
    }

    /** Ends with the conclusion, because the last lines are the ones that remain on the screen. */
    private static String summary(BacktestReport found, @Nullable CapacityPrice price) {
        var conclusion = new BacktestConclusion(found, price);
        return String.join(
                "\n",
                services(found.services()),
                policies(found.bestOfEachPolicy(), price),
                conclusion.configurationCaption() + "\n",
                found.configuration().strip() + "\n",
                String.join("\n", conclusion.sentences()) + "\n");
    }

    private static String services(List<Service> services) {
        var table = new TextTable(
                text("SERVICE"), number("EVERY MIN"), number("DAYS"), number("KNOWN %"), text("NOT JUDGED"));
        for (Service service : services.subList(0, Math.min(services.size(), MAX_ROWS))) {
            String problem = service.problem();
            table.row(
                    service.name(),
                    Integer.toString(service.everyMinutes()),
                    TextTable.decimal(service.days(), 1),
                    TextTable.decimal(service.knownPercent(), 1),
                    problem == null ? "" : problem);
        }
        int more = services.size() - MAX_ROWS;
        return table.render() + (more > 0 ? "and " + more + " more (use -o json to list all)\n" : "");
    }

    private static String policies(List<Outcome> best, @Nullable CapacityPrice price) {
        var columns = new ArrayList<>(List.of(
                text("WAY"),
                text("SETTING"),
                number("COST"),
                number("LOST %"),
                number("SHORT %"),
                number("CHANGES/DAY"),
                number("TAKEN BACK/DAY"),
                number("SMALLER AFTER H")));
        if (price != null) {
            columns.add(number("PER MONTH"));
        }
        // Without a heading, this column is invisible unless a policy misses the budget.
        columns.add(text(""));
        var table = new TextTable(columns.toArray(TextTable.Column[]::new));
        for (Outcome outcome : best) {
            var cells = new ArrayList<>(List.of(
                    outcome.way(),
                    outcome.setting(),
                    TextTable.decimal(outcome.cost(), 2),
                    TextTable.decimal(outcome.lostPercent(), 3),
                    TextTable.decimal(outcome.shortPercent(), 2),
                    TextTable.decimal(outcome.changesPerDay(), 1),
                    TextTable.decimal(outcome.oscillationsPerDay(), 2),
                    TextTable.decimal(outcome.returnedAfterHours(), 1)));
            if (price != null) {
                cells.add(price.monthly(outcome));
            }
            cells.add(outcome.withinBudget() ? "" : "over budget");
            table.row(cells.toArray(String[]::new));
        }
        return table.render();
    }
}
