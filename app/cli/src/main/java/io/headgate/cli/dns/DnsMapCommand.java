package io.headgate.cli.dns;

import static io.headgate.telemetry.TextTable.Column.text;

import io.headgate.cli.ReportOptions;
import io.headgate.node.dns.DnsExplainer;
import io.headgate.node.dns.DnsReports;
import io.headgate.telemetry.TextTable;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate dns map [HOST]}: prints which client networks are sent to which sites. */
@Command(
        name = "map",
        description = "Show which sites DNS returns to each client network.",
        mixinStandardHelpOptions = true)
public final class DnsMapCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "HOST",
            description = "Host name to show (default: all hosts).")
    private String host = "";

    @Mixin
    private ReportOptions question = new ReportOptions();

    @Override
    public Integer call() {
        return question.ask(
                spec,
                "/dns/map?host=" + ReportOptions.encoded(host),
                DnsReports.Networks.class,
                file -> DnsReports.networks(DnsExplainer.ofFile(file), host, Integer.MAX_VALUE),
                DnsMapCommand::render);
    }

    public static String render(DnsReports.Networks networks) {
        var table = new TextTable(text("HOST"), text("NETWORK"), text("ANSWERED"), text("ORDER"));
        for (DnsExplainer.Network network : networks.networks()) {
            table.row(
                    network.host(),
                    network.network(),
                    DnsExplainer.shown(network.answeredByType()),
                    String.join(" ", network.order()));
        }
        return table.render()
                + (networks.more() == 0 ? "" : "and " + networks.more() + " more (use --file FILE to list all)\n");
    }
}
