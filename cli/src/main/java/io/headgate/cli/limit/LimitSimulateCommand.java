package io.headgate.cli.limit;

import static io.headgate.telemetry.TextTable.Column.number;
import static io.headgate.telemetry.TextTable.Column.text;

import io.headgate.cli.CommandError;
import io.headgate.fleet.simulation.ShareComparison;
import io.headgate.fleet.simulation.ShareComparison.Load;
import io.headgate.fleet.simulation.ShareComparison.Way;
import io.headgate.fleet.simulation.ShareSimulationReport;
import io.headgate.limit.RateShare;
import io.headgate.telemetry.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code headgate limit simulate}: compares strategies for sharing a global limit on a simulated fleet. */
@Command(
        name = "simulate",
        description = "Say what a load would get of a limit that all nodes keep together.",
        footer = {
            "",
            "A limit of 400 a second and four nodes, the first of which loses its clients to the second:",
            "  headgate limit simulate --rate 400 --nodes 4 --load 0=600 --load 0=0@30 --load 1=600@30"
        },
        mixinStandardHelpOptions = true)
final class LimitSimulateCommand implements Callable<Integer> {
    private static final Pattern LOAD = Pattern.compile("(\\d{1,3})=(\\d{1,9}(?:\\.\\d{1,9})?)(?:@(\\d{1,4}))?");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--rate", paramLabel = "N", required = true, description = "Requests a second, of all nodes.")
    private double rate;

    @Option(names = "--burst", paramLabel = "N", description = "Requests at once; as many as the rate unless given.")
    private @Nullable Double burst;

    @Option(names = "--nodes", paramLabel = "N", description = "How many there are; ${DEFAULT-VALUE} unless given.")
    private int nodes = 5;

    @Option(
            names = "--load",
            paramLabel = "NODE=N[@SECOND]",
            required = true,
            description =
                    "Requests a second that come to a node, the first of which is 0, from a second on; repeatable.")
    private List<String> loads = List.of();

    @Option(
            names = "--delay",
            paramLabel = "MS",
            description =
                    "Milliseconds that a message takes between a node and the store; ${DEFAULT-VALUE} unless given.")
    private int delay = 50;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "How long the load is watched; ${DEFAULT-VALUE} unless given.")
    private int seconds = 120;

    @Option(names = "--plot", paramLabel = "FILE", description = "Write a picture of it, as SVG.")
    private @Nullable Path plot;

    @Override
    public Integer call() {
        ShareComparison comparison;
        try {
            comparison = new ShareComparison(
                    new RateShare(rate, burst == null ? Math.max(1, rate) : burst),
                    nodes,
                    Duration.ofMillis(Math.max(0, delay)),
                    loads.stream().map(this::load).toList(),
                    seconds);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        Map<Way, ShareSimulationReport> reports = new EnumMap<>(Way.class);
        for (Way way : Way.values()) {
            reports.put(way, comparison.run(way));
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(table(reports));
        out.flush();
        try {
            if (plot != null) {
                Files.writeString(plot, LimitPlot.svg(rate, reports));
            }
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            return CommandError.say(spec, e);
        }
    }

    private Load load(String written) {
        Matcher load = LOAD.matcher(written);
        if (!load.matches()) {
            throw new IllegalArgumentException(
                    "--load: " + written + " (expected: NODE=N or NODE=N@SECOND, as 0=300@10)");
        }
        return new Load(
                Integer.parseInt(load.group(1)),
                Double.parseDouble(load.group(2)),
                load.group(3) == null ? 0 : Integer.parseInt(load.group(3)));
    }

    private static String table(Map<Way, ShareSimulationReport> reports) {
        var table = new TextTable(
                text("SHARES"), number("USED %"), number("FAIRNESS"), number("TOO MANY"), number("SETTLED AFTER S"));
        reports.forEach((way, report) -> table.row(
                word(way),
                TextTable.decimal(100 * report.use(), 1),
                TextTable.decimal(report.fairness(), 3),
                TextTable.decimal(report.overshoot(), 0),
                report.converged().isPresent()
                        ? Integer.toString(report.converged().getAsInt())
                        : "never"));
        return table.render();
    }

    static String word(Way way) {
        return way.name().toLowerCase(Locale.ROOT);
    }
}
