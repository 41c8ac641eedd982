package io.headgate.console.pages;

import io.headgate.admin.AdminServer.Refused;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.Href;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Button;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.InputForm.Field;
import io.headgate.console.view.PageView;
import java.util.List;
import java.util.Map;

/** Explains which route gets a request, and which sites a DNS query returns. Stateless. */
final class ExplainPage {
    /** From the block for documentation, so that it is in no map. */
    private static final String ANY_CLIENT = "192.0.2.1";

    private static final List<Field> REQUEST = List.of(
            Field.required("url", "URL", "https://shop.example.com/cart?id=7"),
            Field.optional("method", "Method", "GET"),
            Field.optional("client", "Client address", ANY_CLIENT),
            Field.optional("listener", "Listener", "by port and scheme"),
            Field.optional("headers", "Headers, one per line", "x-beta: 1").as(InputForm.Kind.LINES));

    private ExplainPage() {}

    static PageView render(PageRequest request) {
        PageView view = new PageView("Traffic")
                .subtitle("Find out which rule applies, and why. Nothing is sent to an endpoint.")
                .add(TrafficPages.tabs(request));
        InputForm http = InputForm.query("Explain a request").submit("Explain request", "explain");
        REQUEST.forEach(field -> http.add(field, request.parameter(field.name())));
        InputForm dns = InputForm.query("Explain a DNS query")
                .add(Field.required("host", "Host name", "shop.example.com"), request.parameter("host"))
                .add(
                        Field.optional("subnet", "Address of the client or its resolver", ANY_CLIENT),
                        request.parameter("subnet"))
                .submit("Explain query", "explain");
        boolean isDns = !request.parameter("host").isEmpty();
        view.add(isDns ? dns : http);
        try {
            if (isDns) {
                explainQuery(request, view);
            } else if (!request.parameter("url").isEmpty()) {
                explainRequest(request, view);
            }
        } catch (Refused refused) {
            view.add(ActionPages.failure(refused)).withStatus(refused.status());
        }
        return view.add(isDns ? http : dns);
    }

    private static void explainRequest(PageRequest request, PageView view) {
        DataRow result = request.call(
                "GET",
                "/http/explain",
                request.parameters(REQUEST.stream().map(Field::name).toList()),
                "");
        String listener = result.text("listener");
        String host = result.text("host");
        long omitted = result.count("omitted");
        view.add(new Banner(result.has("route") ? StatusLevel.GOOD : StatusLevel.WARNING, result.text("outcome")))
                .add(Cards.facts()
                        .add("Listener", Cell.of(listener).linkedTo(Href.to("listener", listener)))
                        .add(
                                "Host",
                                host.isEmpty() ? Cell.UNKNOWN : Cell.of(host).linkedTo(Href.to("host", host)))
                        .add("Route", Cell.of(result.text("route")))
                        .add(
                                "Pools",
                                Cell.of(result.texts("pools").stream()
                                        .map(pool -> Button.of(pool, Href.to("pool", pool)))
                                        .toList())))
                .addUnlessEmpty(new DataTable<>("Routes of the host", result.rows("candidates"))
                        .hint(omitted == 0 ? "" : Formats.count(omitted, "further route") + " are not shown.")
                        .column("Route", route -> Cell.of(route.text("route")).withNote(route.text("conditions")))
                        .column(
                                "Result",
                                route -> route.flag("isSelected")
                                        ? Cell.badge(StatusLevel.GOOD, "selected")
                                        : Cell.badge(StatusLevel.NEUTRAL, "not selected"))
                        .column("Why", route -> Cell.of(route.text("reason"))));
        DataRow cache = result.part("cache");
        if (cache != null) {
            view.add(cacheEntries(cache));
        }
    }

    private static DataTable<DataRow> cacheEntries(DataRow cache) {
        long omitted = cache.count("omitted");
        return new DataTable<>("Cache", cache.rows("entries"))
                .hint(cache.text("outcome") + (omitted == 0 ? "" : " " + omitted + " more are not shown."))
                .ifEmpty(cache.text("outcome"))
                .column(
                        "State",
                        entry -> Cell.badge(
                                        entry.text("state").equals("fresh") ? StatusLevel.GOOD : StatusLevel.WARNING,
                                        entry.has("reason")
                                                ? "not stored: " + entry.text("reason")
                                                : entry.text("state"))
                                .withNote(entry.text("explanation")))
                .column("Response", entry -> Cell.of(entry.text("status")).withNote("from " + entry.text("pool")))
                .number("Age", entry -> Cell.of(entry.count("ageSeconds") + " s"))
                .number("TTL", entry -> Cell.of(entry.has("ttlSeconds") ? entry.count("ttlSeconds") + " s" : ""))
                .column("Varies by", entry -> Cell.code(String.join(" ", entry.texts("vary"))))
                .column("Tags", entry -> Cell.code(String.join(" ", entry.texts("tags"))));
    }

    private static void explainQuery(PageRequest request, PageView view) {
        String client = request.parameter("subnet").strip();
        DataRow result = request.call(
                "GET",
                "/dns/explain",
                Map.of("host", request.parameter("host").strip(), "client", client.isEmpty() ? ANY_CLIENT : client),
                "");
        if (!result.text("outcome").isEmpty()) {
            view.add(new Banner(StatusLevel.WARNING, result.text("outcome")));
        }
        view.add(Cards.facts()
                        .add("Response", Cell.code(String.join(" ", result.texts("answer"))))
                        .add("Policy", Cell.of(result.text("policy")).withNote(result.text("mapReason")))
                        .add("TTL", Cell.of(result.count("ttlSeconds") + " s"))
                        .add("Same for the network", Cell.code(result.text("network"))))
                .add(new DataTable<>("Sites, in this client's order", result.rows("sites"))
                        .column("Site", site -> Cell.of(site.text("site")))
                        .column("State", site -> siteState(site).withNote(site.text("reason")))
                        .column("Addresses", site -> Cell.code(String.join(" ", site.texts("addresses"))))
                        .number("Share of responses", site -> Cell.of(site.count("percent") + "%")));
    }

    static Cell siteState(DataRow site) {
        String state = site.text("state");
        StatusLevel level = switch (state) {
            case "up" -> StatusLevel.GOOD;
            case "down" -> StatusLevel.BAD;
            default -> StatusLevel.WARNING;
        };
        return Cell.badge(level, state);
    }
}
