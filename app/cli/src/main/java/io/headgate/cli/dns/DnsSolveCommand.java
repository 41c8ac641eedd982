package io.headgate.cli.dns;

import static io.headgate.telemetry.TextTable.Column.number;
import static io.headgate.telemetry.TextTable.Column.text;

import io.headgate.base.DurableFiles;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.cli.AdminOptions;
import io.headgate.cli.CommandError;
import io.headgate.cli.OutputOption;
import io.headgate.configuration.model.CapacityUnit;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.DnsMapConfig;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.configuration.read.DnsMapFile;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.dns.map.FleetRoundTrips;
import io.headgate.dns.map.MapGoals;
import io.headgate.dns.map.MapPlan;
import io.headgate.dns.map.MapProblem;
import io.headgate.dns.map.MapSolver;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.telemetry.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate dns solve FILE MAP}: computes a network-to-site map from measured round-trip times and demand. */
@Command(
        name = "solve",
        description = "Compute the next GeoDNS map from the nodes' round-trip reports and show what it would change.",
        mixinStandardHelpOptions = true)
final class DnsSolveCommand implements Callable<Integer> {
    private static final int MAX_ROWS = 50;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "FILE", description = "The configuration file. Each site needs a capacity.")
    private Path file = Path.of("");

    @Parameters(
            index = "1",
            paramLabel = "MAP",
            description = "Name of a map in dns.maps. The map must have a file key.")
    private String name = "";

    @Mixin
    private DnsMeasurementOption measured = new DnsMeasurementOption();

    @Option(names = "--down", paramLabel = "SITE", description = "Treat this site as down. Repeatable.")
    private List<String> down = List.of();

    @Option(
            names = "--write",
            description = "Replace the map file with the result. Nodes that read the file reload it within a second.")
    private boolean write;

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        Configuration configuration = AdminOptions.read(spec, file);
        Path target = target(configuration);
        List<MapProblem.Site> sites = sites(configuration);
        List<String> names = sites.stream().map(MapProblem.Site::name).toList();
        try {
            Map<IpPrefix, String> before = new HashMap<>();
            DnsMapFile.parse(TextFile.read(target), names)
                    .forEach((network, order) -> before.put(network, order.getFirst()));
            long nowSeconds = System.currentTimeMillis() / 1_000;
            FleetRoundTrips measurements = measured.read();
            List<MapProblem.Network> clients = measurements.networks(names, nowSeconds);
            if (clients.isEmpty()) {
                throw new IOException(
                        measurements.hasClients(names, nowSeconds)
                                ? "too few connections were measured. A network needs at least "
                                        + FleetRoundTrips.ENOUGH + " samples, and nodes sample only some connections."
                                : "no client measurements found. Pass --measured with reports from the"
                                        + " last 15 minutes for " + ProblemCollector.listed(names) + ".");
            }
            MapPlan plan = MapSolver.solve(new MapProblem(sites, clients, before, MapGoals.DEFAULT));
            if (write) {
                replace(target, plan);
            }
            print(DnsMapSolution.of(plan, before), target);
            return CommandLine.ExitCode.OK;
        } catch (IOException | IllegalArgumentException e) {
            return CommandError.say(spec, ErrorText.of(e));
        }
    }

    private void print(DnsMapSolution solution, Path target) {
        PrintWriter out = spec.commandLine().getOut();
        switch (output.format()) {
            case TABLE -> {
                out.print(render(solution));
                out.println(write ? "written to " + target : "dry run. Use --write to save the map to " + target);
            }
            case JSON -> out.print(new String(Json.page(solution), StandardCharsets.UTF_8));
        }
        out.flush();
    }

    private Path target(Configuration configuration) {
        DnsConfig dns = configuration.dns();
        for (DnsMapConfig map : dns == null ? List.<DnsMapConfig>of() : dns.maps()) {
            if (map.name().equals(name) && map.measured() != null) {
                throw new ParameterException(
                        spec.commandLine(),
                        file + ": dns.maps." + name + " is a measured map, which the nodes solve by themselves."
                                + " To see it, run headgate dns status " + name + ".");
            }
            if (map.name().equals(name) && map.file() != null) {
                return map.file();
            }
        }
        throw new ParameterException(
                spec.commandLine(),
                file + ": dns.maps." + name + ".file is not set. Set it to the file that the map is written to.");
    }

    private List<MapProblem.Site> sites(Configuration configuration) {
        var sites = new ArrayList<MapProblem.Site>();
        for (SiteConfig site : configuration.sites()) {
            Integer capacity = site.capacity();
            if (capacity == null) {
                throw new ParameterException(
                        spec.commandLine(),
                        file + ": sites." + site.name()
                                + ".capacity is not set. Set it to the site's capacity in new connections per second.");
            }
            if (site.capacityUnit() != CapacityUnit.CONNECTIONS) {
                throw new ParameterException(
                        spec.commandLine(),
                        file + ": sites." + site.name() + ".capacity is in requests, but round-trip reports count"
                                + " connections. Set it in new connections per second, or use a measured map.");
            }
            MapProblem.State state = site.isDrained() ? MapProblem.State.DRAINED : MapProblem.State.UP;
            sites.add(new MapProblem.Site(
                    site.name(), capacity, 0, down.contains(site.name()) ? MapProblem.State.DOWN : state));
        }
        List<String> names = sites.stream().map(MapProblem.Site::name).toList();
        for (String site : down) {
            if (!names.contains(site)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--down: " + site + " (expected: one of " + ProblemCollector.listed(names) + ")");
            }
        }
        return sites;
    }

    /** Whole or not at all: nodes read it at any time. */
    private static void replace(Path target, MapPlan plan) throws IOException {
        var networks = new HashMap<IpPrefix, List<String>>();
        var reasons = new HashMap<IpPrefix, String>();
        for (MapPlan.Entry entry : plan.entries()) {
            if (!entry.sites().isEmpty()) {
                networks.put(entry.network(), entry.sites());
                reasons.put(entry.network(), entry.reason());
            }
        }
        DurableFiles.replaceTarget(target, DnsMapFile.format(networks, reasons));
    }

    private static String render(DnsMapSolution solution) {
        return String.format(
                        Locale.ROOT,
                        "%d networks, %.1f connections/s, mean round trip %s ms; %.1f%% of the demand"
                                + " moves now, %.1f%% later%n%n",
                        solution.networks(),
                        solution.connectionsPerSecond(),
                        DnsDiffCommand.shown(solution.meanMillis()),
                        solution.movedPercent(),
                        solution.waitingPercent())
                + sites(solution.sites())
                + "\n"
                + (solution.changes().isEmpty() ? "" : changes(solution.changes()) + "\n");
    }

    private static String sites(List<DnsMapSolution.Site> sites) {
        var table = new TextTable(
                text("SITE"), text("STATE"), number("CONNECTIONS/S"), number("OF CAPACITY %"), text("IF IT WERE LOST"));
        for (DnsMapSolution.Site site : sites) {
            Double unborne = site.unborneIfLost();
            String borne = unborne == null ? "-" : "other sites have room";
            table.row(
                    site.site(),
                    site.state(),
                    DnsDiffCommand.shown(site.connectionsPerSecond()),
                    DnsDiffCommand.shown(site.percentOfCapacity()),
                    unborne == null || unborne == 0 ? borne : DnsDiffCommand.shown(unborne) + "/s over capacity");
        }
        return table.render();
    }

    private static String changes(List<DnsMapSolution.Change> changes) {
        var table =
                new TextTable(text("NETWORK"), text("FROM"), text("TO"), number("DEMAND %"), number("MS"), text("WHY"));
        for (DnsMapSolution.Change change : changes.subList(0, Math.min(changes.size(), MAX_ROWS))) {
            String from = change.from();
            table.row(
                    change.network(),
                    from == null ? "-" : from,
                    change.to(),
                    DnsDiffCommand.shown(change.demandPercent()),
                    DnsDiffCommand.shown(change.millis()),
                    change.reason());
        }
        int more = changes.size() - MAX_ROWS;
        return table.render() + (more > 0 ? "and " + more + " more (use -o json to list all)\n" : "");
    }
}
