package io.headgate.console.pages;

import io.headgate.admin.AdminServer.Refused;
import io.headgate.configuration.model.AdminRole;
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
import io.headgate.systables.tail.TailFilter;
import io.headgate.systables.tail.TailUpdate;
import io.headgate.systables.tail.TailedRequest;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The live requests of the fleet, the same list while it is paused, and one request with its timeline. Stateless. */
final class TailPage {
    /** The sample of one poll. It is half of the list, so that every request stays on the page for two polls. */
    private static final int POLL_ROWS = 50;

    private static final int LIST_ROWS = 2 * POLL_ROWS;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    private static final List<Field> FILTERS = List.of(
            Field.optional("host", "Host", ""),
            Field.optional("route", "Route", ""),
            Field.optional("status", "Status", "404,5xx"),
            Field.optional("client", "Client", "10.0.0.0/8"),
            Field.optional("min-duration", "At least", "500ms"),
            Field.optional("pool", "Pool", ""),
            Field.optional("endpoint", "Endpoint", ""),
            Field.optional("cache", "Cache", "miss,bypass"),
            Field.optional("node", "Node", ""));

    private TailPage() {}

    static PageView live(PageRequest request) {
        if (!isAdmin(request)) {
            return forbidden(request);
        }
        Map<String, String> poll = request.parameters(TailFilter.NAMES);
        poll.putAll(Map.of("id", "console", "limit", Integer.toString(POLL_ROWS)));
        PageView view =
                frame(request, "Requests appear as they complete. Credentials are masked, and watching is audited.");
        try {
            TailUpdate update = request.call("/v1/tail", poll, TailUpdate.class);
            view.buttons(List.of(Button.of("Pause", link(request, "paused", update.stream(), update.last()))));
            return list(
                    request,
                    view,
                    kept(request, update.stream(), update.last(), LIST_ROWS),
                    "Waiting for a request that matches.");
        } catch (Refused refused) {
            return view.add(ActionPages.failure(refused)).withStatus(refused.status());
        }
    }

    static PageView paused(PageRequest request) {
        if (!isAdmin(request)) {
            return forbidden(request);
        }
        PageView view = frame(request, "Paused. Requests that complete meanwhile may not be captured.")
                .buttons(List.of(Button.of("Resume", liveLink(request))));
        return list(
                request,
                view,
                kept(request, request.parameter("stream"), request.number("until"), LIST_ROWS),
                "No request is kept from before the pause.");
    }

    private static boolean isAdmin(PageRequest request) {
        return request.caller().role().covers(AdminRole.ADMIN);
    }

    private static PageView forbidden(PageRequest request) {
        String advice = request.hasTokens()
                ? "Sign in with a token that has this role."
                : "This node has no tokens. Create one with headgate token NAME --role admin,"
                        + " add it to admin.tokens, and sign in with it.";
        return new PageView("Traffic")
                .buttons(List.of(
                        Button.of("Show recent errors", Href.of("errors", request.parameters(ErrorsPage.FILTERS)))))
                .add(TrafficPages.tabs(request))
                .add(new Banner(
                        StatusLevel.NEUTRAL,
                        "Live requests need the role admin.",
                        List.of(advice, "Recent errors show the cause of each rejection to every role.")));
    }

    private static PageView frame(PageRequest request, String subtitle) {
        InputForm form = InputForm.query("");
        FILTERS.forEach(field -> form.add(field, request.parameter(field.name())));
        return new PageView("Traffic")
                .subtitle(subtitle)
                .add(TrafficPages.tabs(request))
                .add(form.submit("Filter", "tail"));
    }

    private static TailUpdate kept(PageRequest request, String stream, long until, int limit) {
        return request.call(
                "/v1/tail/kept",
                Map.of("stream", stream, "until", Long.toString(until), "limit", Integer.toString(limit)),
                TailUpdate.class);
    }

    private static Href liveLink(PageRequest request) {
        return Href.of("tail", request.parameters(TailFilter.NAMES));
    }

    private static Href link(PageRequest request, String page, String stream, long until) {
        return Href.of(page, request.parameters(TailFilter.NAMES))
                .with("stream", stream)
                .with("until", until);
    }

    private record Numbered(long number, TailedRequest request) {}

    private static PageView list(PageRequest request, PageView view, TailUpdate update, String placeholder) {
        if (!update.missing().isEmpty()) {
            view.add(new Banner(
                    StatusLevel.WARNING,
                    "The requests of " + Formats.count(update.missing().size(), "node") + " are missing.",
                    update.missing().stream()
                            .map(node -> node.node() + ": " + node.reason())
                            .toList()));
        }
        if (!update.warnings().isEmpty()) {
            view.add(new Banner(StatusLevel.NEUTRAL, "This list may be incomplete.", update.warnings()));
        }
        List<Numbered> rows = new ArrayList<>();
        update.requests().reversed().forEach(each -> rows.add(new Numbered(update.last() - rows.size(), each)));
        return view.add(new DataTable<>("Requests", rows)
                .keyedBy(row -> update.stream() + row.number)
                .hint(coverage(update))
                .ifEmpty(placeholder + " " + coverage(update))
                .column("Time", row -> Cell.of(TIME.format(row.request.time())).withNote(row.request.node()))
                .column(
                        "Request",
                        row -> Cell.code(row.request.requestLine())
                                .linkedTo(link(request, "request", update.stream(), row.number)
                                        .with("list", update.last()))
                                .withNote(ErrorsPage.origin(row.request.client(), text(row.request.user()))))
                .column("Status", row -> status(row.request))
                .column(
                        "Route",
                        row -> ErrorsPage.route(text(row.request.host()), text(row.request.route()))
                                .withNote(destination(row.request)))
                .number(
                        "Duration",
                        row -> Cell.of(Formats.millis(row.request.durationMillis()))
                                .withNote(longestPhase(row.request))));
    }

    private static String coverage(TailUpdate update) {
        String matched = Formats.count(update.matched(), "matching request") + " on "
                + Formats.count(update.nodes().size(), "node") + " since " + Formats.time(update.since()) + ".";
        return update.shown() == update.matched()
                ? matched
                : "Sampled: " + Formats.count(update.shown()) + " of " + matched
                        + " Rare statuses and durations are kept first.";
    }

    private static String destination(TailedRequest request) {
        return Stream.of(
                        text(request.endpoint()),
                        request.attempts() > 1 ? request.attempts() + " attempts" : "",
                        request.cache() == null ? "" : "cache " + request.cache())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
    }

    private static Cell status(TailedRequest request) {
        return ErrorsPage.status(request.status(), text(request.reason()), text(request.detail()));
    }

    private static String longestPhase(TailedRequest request) {
        return request.phaseMillis().entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(phase -> phase.getKey() + " " + Formats.millis(phase.getValue()))
                .orElse("");
    }

    static PageView request(PageRequest request) {
        if (!isAdmin(request)) {
            return forbidden(request);
        }
        String stream = request.parameter("stream");
        long number = request.number("until");
        TailUpdate update = kept(request, stream, number, 1);
        if (update.requests().isEmpty() || update.last() != number) {
            throw new Refused(404, "This request is no longer kept. Pause the list to keep its requests.", List.of());
        }
        TailedRequest shown = update.requests().getFirst();
        PageView view = new PageView("Request")
                .subtitle(shown.requestLine())
                .buttons(List.of(
                        Button.of("Back to the list", link(request, "paused", stream, request.number("list"))),
                        Button.of("Resume", liveLink(request))));
        if (shown.detail() != null) {
            view.add(new Banner(shown.status() >= 500 ? StatusLevel.BAD : StatusLevel.WARNING, shown.detail()));
        }
        return view.add(facts(shown)).add(timeline(shown));
    }

    private static Cards facts(TailedRequest request) {
        String host = request.host();
        String pool = request.pool();
        String endpoint = request.endpoint();
        Cards facts = Cards.facts()
                .add("Status", ErrorsPage.status(request.status(), text(request.reason()), ""))
                .add("Duration", Cell.of(Formats.millis(request.durationMillis())))
                .add("Completed", Cell.of(Formats.time(request.time())))
                .add("Node", Cell.of(request.node()).withNote("listener " + request.listener()))
                .add("Client", Cell.code(request.client()))
                .add("User", Cell.of(text(request.user())))
                .add("Host", host == null ? Cell.UNKNOWN : Cell.of(host).linkedTo(Href.to("host", host)))
                .add("Route", ErrorsPage.route(text(host), text(request.route())))
                .add("Pool", pool == null ? Cell.UNKNOWN : Cell.of(pool).linkedTo(Href.to("pool", pool)))
                .add(
                        "Endpoint",
                        pool == null || endpoint == null
                                ? Cell.UNKNOWN
                                : Cell.code(endpoint).linkedTo(Href.toEndpoint(pool, endpoint)))
                .add("Attempts", Cell.of(request.attempts()))
                .add("Request ID", Cell.code(text(request.requestId())))
                .add("Trace ID", Cell.code(text(request.traceId())))
                .add("User agent", Cell.of(text(request.userAgent())));
        String cache = request.cache();
        return cache == null ? facts : facts.add("Cache", Cell.of(cache).withNote(text(request.cacheDetail())));
    }

    private static DataTable<TailedRequest.Step> timeline(TailedRequest request) {
        double total = Math.max(request.durationMillis(), 0.001);
        return new DataTable<>("Timeline", request.steps())
                .ifEmpty("Headgate responded at once, without waiting for anything.")
                .column("Phase", step -> Cell.of(step.phase()))
                .column(
                        "Step",
                        step -> Cell.of(step.description())
                                .withBar(
                                        step.startMillis() / total,
                                        (step.startMillis() + step.durationMillis()) / total,
                                        step.failed() ? StatusLevel.BAD : StatusLevel.GOOD))
                .number("Start", step -> Cell.of(Formats.millis(step.startMillis())))
                .number("Duration", step -> Cell.of(Formats.millis(step.durationMillis())));
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }
}
