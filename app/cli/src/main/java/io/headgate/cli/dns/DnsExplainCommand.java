package io.headgate.cli.dns;

import static io.headgate.telemetry.TextTable.Column.number;
import static io.headgate.telemetry.TextTable.Column.text;

import io.headgate.cli.ReportOptions;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.node.dns.DnsExplainer;
import io.headgate.node.dns.DnsExplainer.Explanation;
import io.headgate.node.dns.DnsReports;
import io.headgate.telemetry.TextTable;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate dns explain HOST CLIENT}: explains the DNS response that a client would receive. */
@Command(
        name = "explain",
        description = "Show which sites DNS returns to a client for a host, and why.",
        mixinStandardHelpOptions = true)
final class DnsExplainCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "HOST", description = "The queried host name.")
    private String host = "";

    @Parameters(
            index = "1",
            paramLabel = "CLIENT",
            description = "IP address of the client, or of its resolver if that sends no EDNS Client Subnet.")
    private String client = "";

    @Mixin
    private ReportOptions question = new ReportOptions();

    @Override
    public Integer call() {
        return question.ask(
                spec,
                "/dns/explain?host=" + ReportOptions.encoded(host) + "&client=" + ReportOptions.encoded(client),
                Explanation.class,
                file -> DnsReports.explain(DnsExplainer.ofFile(file), host, client),
                DnsExplainCommand::render);
    }

    static String render(Explanation explained) {
        var table = new TextTable(
                text("SITE"), text("STATE"), number("A %"), number("AAAA %"), text("ADDRESSES"), text("WHY"));
        for (DnsExplainer.Site site : explained.sites()) {
            table.row(
                    site.site(),
                    site.state(),
                    percent(site, DnsRecordType.A),
                    percent(site, DnsRecordType.AAAA),
                    String.join(" ", site.addresses()),
                    site.reason());
        }
        return explained.host() + " for " + explained.client() + ": policy " + explained.policy() + ", ttl "
                + explained.ttlSeconds() + "s, scope " + explained.network() + "\n"
                + (explained.mapReason() == null ? "" : "map: " + explained.mapReason() + "\n")
                + (explained.outcome().isEmpty() ? "" : explained.outcome() + "\n") + "\n" + table.render();
    }

    /** {@code -} if the host has no such address. */
    private static String percent(DnsExplainer.Site site, DnsRecordType type) {
        Integer percent = site.percentByType().get(type.name());
        return percent == null ? "-" : percent.toString();
    }
}
