package io.headgate.cli.dns;

import static io.headgate.telemetry.TextTable.Column.number;
import static io.headgate.telemetry.TextTable.Column.text;

import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.cli.AdminOptions;
import io.headgate.cli.CommandError;
import io.headgate.cli.OutputOption;
import io.headgate.configuration.measured.MeasuredMapHosts;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.dns.map.MapProblem;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.node.dns.DnsExplainer;
import io.headgate.telemetry.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate dns diff NOW THEN}: shows how another configuration would change clients' DNS responses. */
@Command(
        name = "diff",
        description = "Show which client networks a proposed configuration would send to a different site.",
        mixinStandardHelpOptions = true)
final class DnsDiffCommand implements Callable<Integer> {
    /** What people read; json has all. */
    private static final int MAX_ROWS = 50;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "NOW", description = "The current configuration file.")
    private Path now = Path.of("");

    @Parameters(index = "1", paramLabel = "THEN", description = "The proposed configuration file.")
    private Path then = Path.of("");

    @Mixin
    private DnsMeasurementOption measured = new DnsMeasurementOption();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        DnsExplainer answersNow = DnsExplainer.ofFile(AdminOptions.read(spec, now));
        DnsExplainer answersThen = DnsExplainer.ofFile(AdminOptions.read(spec, then));
        try {
            List<String> sites = answersNow.configuration().sites().stream()
                    .map(SiteConfig::name)
                    .toList();
            List<MapProblem.Network> clients = measured.read().networks(sites, System.currentTimeMillis() / 1_000);
            List<DnsMapChange> changes = changes(answersNow, answersThen, sites, clients);
            PrintWriter out = spec.commandLine().getOut();
            out.print(
                    switch (output.format()) {
                        case TABLE -> render(changes);
                        case JSON -> new String(Json.page(changes), StandardCharsets.UTF_8);
                    });
            out.flush();
            noteMeasuredMaps(answersNow, answersThen);
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            return CommandError.say(spec, ErrorText.of(e));
        }
    }

    private void noteMeasuredMaps(DnsExplainer answersNow, DnsExplainer answersThen) {
        PrintWriter err = spec.commandLine().getErr();
        Stream.of(answersNow, answersThen)
                .flatMap(answers -> answers.configuration().hosts().stream())
                .flatMap(host -> Stream.ofNullable(MeasuredMapHosts.mapOf(host)))
                .distinct()
                .forEach(map -> err.println("note: " + map + " is a measured map, so only its fallback and its pins are"
                        + " compared. For the rest, run headgate dns status " + map + "."));
        err.flush();
    }

    /** Of each host that both configurations answer for by site. */
    private static List<DnsMapChange> changes(
            DnsExplainer now, DnsExplainer then, List<String> sites, List<MapProblem.Network> clients) {
        var changes = new ArrayList<DnsMapChange>();
        for (SteeredHost host : now.hosts()) {
            then.hosts().stream()
                    .filter(other -> other.name().equals(host.name()))
                    .findFirst()
                    .ifPresent(other ->
                            changes.add(DnsMapChange.of(host, now.states(), other, then.states(), sites, clients)));
        }
        return changes;
    }

    static String render(List<DnsMapChange> changes) {
        var text = new StringBuilder();
        for (DnsMapChange change : changes) {
            text.append(text.isEmpty() ? "" : "\n").append(summary(change)).append('\n');
            if (!change.moves().isEmpty()) {
                text.append('\n').append(table(change.moves()));
            }
        }
        return text.isEmpty() ? "no host has a DNS policy in both files\n" : text.toString();
    }

    private static String summary(DnsMapChange change) {
        int networks = change.moves().size();
        String moved =
                networks == 0 ? "no networks move" : networks + (networks == 1 ? " network moves" : " networks move");
        return change.host() + ": " + moved
                + (change.movedPercent() == null
                        ? ""
                        : ", " + shown(change.movedPercent()) + "% of the demand; mean round trip "
                                + shown(change.nowMillis()) + " ms before, " + shown(change.thenMillis())
                                + " ms after");
    }

    private static String table(List<DnsMapChange.Move> moves) {
        var table = new TextTable(
                text("NETWORK"), text("NOW"), text("THEN"), number("DEMAND %"), number("MS NOW"), number("MS THEN"));
        for (DnsMapChange.Move move : moves.subList(0, Math.min(moves.size(), MAX_ROWS))) {
            table.row(
                    move.network(),
                    move.from(),
                    move.to(),
                    shown(move.demandPercent()),
                    shown(move.fromMillis()),
                    shown(move.toMillis()));
        }
        int more = moves.size() - MAX_ROWS;
        return table.render() + (more > 0 ? "and " + more + " more (use -o json to list all)\n" : "");
    }

    /** {@code -} for what is not known. */
    static String shown(@Nullable Double value) {
        return value == null ? "-" : String.format(Locale.ROOT, "%.1f", value);
    }
}
