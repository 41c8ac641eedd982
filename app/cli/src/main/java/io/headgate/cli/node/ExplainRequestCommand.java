package io.headgate.cli.node;

import static io.headgate.telemetry.TextTable.Column.number;
import static io.headgate.telemetry.TextTable.Column.text;

import io.headgate.cli.ReportOptions;
import io.headgate.configuration.explain.CacheExplanation;
import io.headgate.configuration.explain.RequestExplanation;
import io.headgate.node.api.RoutingApi;
import io.headgate.telemetry.DisplayText;
import io.headgate.telemetry.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate explain URL}: explains the routing of a request, and the part of the cache in it. */
@Command(
        name = "explain",
        description = {
            "Show which route gets a request, and what the node's cache holds for it or why it stored nothing.",
            "The request is not sent."
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
public final class ExplainRequestCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "URL", description = "The request's URL, such as https://shop.example.com/cart?id=7.")
    private String url = "";

    @Option(
            names = {"-X", "--method"},
            paramLabel = "METHOD",
            description = "The request's method (default: GET).")
    private String method = "";

    @Option(
            names = {"-H", "--header"},
            paramLabel = "HEADER",
            description = "A request header, such as 'Cookie: a=b'. Repeat it for several.")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = "--client",
            paramLabel = "ADDRESS",
            description = "The client's IP address (default: " + RoutingApi.DEFAULT_CLIENT + ").")
    private String client = "";

    @Option(
            names = "--listener",
            paramLabel = "NAME",
            description = "The listener (default: by the URL's port and scheme).")
    private String listener = "";

    @Mixin
    private ReportOptions report = new ReportOptions();

    @Override
    public Integer call() {
        Map<String, String> parameters = new TreeMap<>(Map.of(
                "url", url,
                "method", method,
                "headers", String.join("\n", headers),
                "client", client,
                "listener", listener));
        parameters.values().removeIf(String::isEmpty);
        String query = parameters.entrySet().stream()
                .map(parameter -> parameter.getKey() + "=" + ReportOptions.encoded(parameter.getValue()))
                .collect(Collectors.joining("&"));
        return report.ask(
                spec,
                RoutingApi.EXPLAIN + "?" + query,
                RequestExplanation.class,
                configuration -> RoutingApi.explainFile(configuration, parameters),
                ExplainRequestCommand::render);
    }

    private static String render(RequestExplanation explained) {
        var text = new StringBuilder();
        line(
                text,
                "listener " + explained.listener()
                        + (explained.host() == null ? "" : ", host " + explained.host())
                        + (explained.route() == null ? "" : ", route " + explained.route()));
        line(text, explained.outcome());
        var routes = new TextTable(text("ROUTE"), text("MATCH"), text("WHY"));
        explained.candidates().forEach(route -> routes.row(route.route(), route.conditions(), route.reason()));
        table(text, routes, explained.omitted());
        CacheExplanation cache = explained.cache();
        if (cache != null) {
            text.append("\nCACHE\n");
            line(text, cache.outcome());
            table(text, entries(cache), cache.omitted());
            cache.entries().stream()
                    .filter(entry -> !entry.explanation().isEmpty())
                    .map(entry ->
                            (entry.reason() == null ? entry.state() : entry.reason()) + ": " + entry.explanation())
                    .distinct()
                    .forEach(explanation -> line(text, explanation));
        }
        return text.toString();
    }

    private static TextTable entries(CacheExplanation cache) {
        var table = new TextTable(
                text("STATE"),
                text("POOL"),
                number("STATUS"),
                number("AGE"),
                number("TTL"),
                number("BYTES"),
                text("VARY"),
                text("TAGS"));
        for (CacheExplanation.Entry entry : cache.entries()) {
            table.row(
                    entry.state(),
                    entry.pool(),
                    Integer.toString(entry.status()),
                    entry.ageSeconds() + "s",
                    entry.ttlSeconds() == null ? "-" : entry.ttlSeconds() + "s",
                    entry.ttlSeconds() == null ? "-" : Long.toString(entry.bodyBytes()),
                    listed(entry.vary()),
                    listed(entry.tags()));
        }
        return table;
    }

    private static String listed(List<String> items) {
        return items.isEmpty() ? "-" : DisplayText.text(String.join(" ", items));
    }

    private static void table(StringBuilder text, TextTable table, int omitted) {
        if (!table.isEmpty()) {
            text.append('\n').append(table.render());
        }
        if (omitted > 0) {
            line(text, "and " + omitted + " more");
        }
    }

    private static void line(StringBuilder text, String line) {
        text.append(DisplayText.text(line)).append('\n');
    }
}
