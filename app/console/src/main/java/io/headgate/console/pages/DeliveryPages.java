package io.headgate.console.pages;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.console.data.AttentionItem;
import io.headgate.console.data.DataRow;
import io.headgate.console.data.FleetSnapshot;
import io.headgate.console.data.Href;
import io.headgate.console.data.Reading;
import io.headgate.console.data.RowGroup;
import io.headgate.console.data.RunbookSection;
import io.headgate.console.data.StatusLevel;
import io.headgate.console.view.Banner;
import io.headgate.console.view.Cards;
import io.headgate.console.view.Cell;
import io.headgate.console.view.DataTable;
import io.headgate.console.view.Formats;
import io.headgate.console.view.InputForm;
import io.headgate.console.view.PageView;
import io.headgate.console.view.Tabs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Topics and subscriptions, with their backlogs, attempts and dead letters. Stateless. */
final class DeliveryPages {
    private static final String ROWS = "25";
    private static final List<String> IMPAIRED = List.of("down", "slowed", "unresolved", "paused", "orphaned");

    /** The beginning of a node's report of subscribers that are down. */
    private static final String DOWN = "subscribers are down";

    /** The overview lists this many of them one by one. */
    private static final int MAX_DOWN = 3;

    private DeliveryPages() {}

    private static Reading<DataRow> topics(PageRequest request) throws InterruptedException {
        return request.poll("the topics", "/v1/delivery/topics", Map.of());
    }

    /** Returns the problems that nodes report, the subscribers that are down, and the topics with dead letters. */
    static List<AttentionItem> attention(PageRequest request, FleetSnapshot fleet) throws InterruptedException {
        Configuration configuration = fleet.configuration();
        DataRow all =
                configuration == null || configuration.delivery() == null ? null : request.optional(topics(request));
        List<AttentionItem> items = new ArrayList<>();
        Set<String> problems = new LinkedHashSet<>();
        fleet.rows().rows("nodes").forEach(node -> problems.addAll(node.texts("delivery_problems")));
        List<AttentionItem> down =
                problems.stream().anyMatch(problem -> problem.startsWith(DOWN)) ? subscribersDown(request) : List.of();
        items.addAll(down);
        problems.stream()
                .filter(problem -> down.isEmpty() || down.size() == MAX_DOWN || !problem.startsWith(DOWN))
                .forEach(problem -> items.add(new AttentionItem(
                        StatusLevel.WARNING,
                        "Deliveries have a problem",
                        problem,
                        Href.to("deliveries"),
                        RunbookSection.DELIVERY)));
        for (DataRow topic : all == null ? List.<DataRow>of() : all.rows("topics")) {
            String name = topic.text("name");
            Href page = Href.to("deliveries").with("topic", name);
            if (topic.count("deadLetters") > 0) {
                String title = "Topic " + name + " has " + Formats.count(topic.count("deadLetters"), "dead letter");
                items.add(new AttentionItem(StatusLevel.WARNING, title, "", page, RunbookSection.DELIVERY));
            }
        }
        return items;
    }

    private static List<AttentionItem> subscribersDown(PageRequest request) throws InterruptedException {
        DataRow page = request.optional(request.poll(
                "the subscribers that are down",
                "/v1/delivery/subscriptions",
                Map.of("state", "down", "limit", Integer.toString(MAX_DOWN))));
        return (page == null ? List.<DataRow>of() : page.rows("items"))
                .stream()
                        .map(row -> new AttentionItem(
                                StatusLevel.WARNING,
                                "Subscriber " + row.text("name") + " is down",
                                row.text("target") + ": " + row.text("lastError") + ". Its backlog is "
                                        + Formats.count(row.count("backlog"), "event") + " of topic "
                                        + row.text("topic"),
                                Href.to("subscription", row.text("name")),
                                RunbookSection.SUBSCRIBER))
                        .toList();
    }

    static PageView all(PageRequest request) throws InterruptedException {
        DataRow topics = request.required(topics(request));
        var view = new PageView("Deliveries");
        if (topics.rows("topics").isEmpty()) {
            return view.add(new Banner(
                    StatusLevel.NEUTRAL,
                    "No topic is configured. Add topics and subscriptions to deliver events and webhooks."));
        }
        view.add(figures(topics))
                .add(topicTable(request, topics.rows("topics")))
                .add(stateTabs(request));
        Map<String, String> query = request.parameters(List.of("topic", "state", "from"));
        query.put("limit", ROWS);
        DataRow page = request.required(request.poll("the subscriptions", "/v1/delivery/subscriptions", query));
        String topic = request.parameter("topic");
        return view.add(new DataTable<>(
                                topic.isEmpty() ? "Subscriptions" : "Subscriptions of " + topic, page.rows("items"))
                        .continued(request.self(), "from", page.text("next"))
                        .keyedBy(row -> row.text("name"))
                        .ifEmpty("No subscription matches.")
                        .column(
                                "Subscription",
                                row -> Cell.of(row.text("name"))
                                        .linkedTo(Href.to("subscription", row.text("name")))
                                        .withNote(row.text("target")))
                        .column("Topic", row -> Cell.of(row.text("topic")))
                        .column("State", DeliveryPages::state)
                        .number("Backlog", DeliveryPages::backlog)
                        .number("Dead letters", row -> Cell.of(row.count("deadLetters")))
                        .number("Delivered", row -> Cell.of(row.count("delivered"))))
                .add(InputForm.query("")
                        .add(InputForm.Field.required("name", "Open a subscription by name", ""), "")
                        .submit("Open", "subscription"));
    }

    private static Cards figures(DataRow all) {
        var topics = new RowGroup(all.rows("topics"));
        DataRow store = all.part("store");
        return Cards.figures()
                .add("Subscriptions", Cell.of(topics.sum("subscriptions")))
                .add("Backlog", Cell.of(topics.sum("backlog")))
                .add("Dead letters", Cell.of(topics.sum("deadLetters")))
                .add(
                        "Event store",
                        store == null
                                ? Cell.UNKNOWN
                                : Cell.of(Formats.bytes(store.count("usedBytes")))
                                        .withNote("of " + Formats.bytes(store.count("quotaBytes"))));
    }

    private static DataTable<DataRow> topicTable(PageRequest request, List<DataRow> topics) {
        return new DataTable<>("Topics", topics)
                .paged(request.self(), "topics", 10)
                .keyedBy(topic -> topic.text("name"))
                .column(
                        "Topic",
                        topic -> Cell.of(topic.text("name"))
                                .linkedTo(Href.to("deliveries").with("topic", topic.text("name")))
                                .withNote(topic.flag("isOrphaned") ? "no longer configured" : ""))
                .column("Storage", topic -> Cell.of(topic.text("storage")))
                .number("Published", topic -> topic.has("published") ? Cell.of(topic.count("published")) : Cell.UNKNOWN)
                .number("Subscriptions", topic -> Cell.of(topic.count("subscriptions")))
                .number("Backlog", DeliveryPages::backlog)
                .number("Dead letters", topic -> Cell.of(topic.count("deadLetters")));
    }

    private static Tabs stateTabs(PageRequest request) {
        Href all = Href.to("deliveries").with("topic", request.parameter("topic"));
        var tabs = new Tabs("Subscriptions by state")
                .add("all", all, request.parameter("state").isEmpty());
        IMPAIRED.forEach(state -> tabs.add(
                state, all.with("state", state), request.parameter("state").equals(state)));
        return tabs;
    }

    private static Cell state(DataRow subscription) {
        String state = subscription.text("state");
        StatusLevel level = switch (state) {
            case "active" -> StatusLevel.GOOD;
            case "down", "unresolved" -> StatusLevel.BAD;
            case "slowed" -> StatusLevel.WARNING;
            default -> StatusLevel.NEUTRAL;
        };
        return Cell.badge(level, state).withNote(level == StatusLevel.GOOD ? "" : subscription.text("lastError"));
    }

    private static Cell lost(DataRow subscription) {
        long open = subscription.count("unacknowledgedLost");
        return Cell.of(subscription.count("lost")).withNote(open == 0 ? "" : open + " unacknowledged");
    }

    private static Cell backlog(DataRow row) {
        long backlog = row.count("backlog");
        return Cell.of(backlog)
                .withNote(
                        backlog == 0
                                ? ""
                                : "oldest " + Formats.duration(Duration.ofSeconds(row.count("oldestAgeSeconds"))));
    }

    static PageView subscription(PageRequest request) throws InterruptedException {
        String name = request.parameter("name");
        DataRow details = request.required(
                request.poll("the subscription", "/v1/delivery/subscriptions/get", Map.of("subscription", name)));
        DataRow status = Objects.requireNonNull(details.part("subscription"));
        boolean isPaused = status.text("state").equals("paused");
        var view = new PageView("Subscription " + name)
                .subtitle("From topic " + status.text("topic") + " to " + status.text("target"))
                .buttons((isPaused ? ConsoleAction.RESUME : ConsoleAction.PAUSE).button(request, name))
                .buttons(ConsoleAction.REPLAY.button(request, name))
                .buttons(status.count("deadLetters") == 0 ? List.of() : ConsoleAction.RETRY_ALL.button(request, name))
                .buttons(
                        status.count("unacknowledgedLost") == 0
                                ? List.of()
                                : ConsoleAction.ACKNOWLEDGE_LOSS.button(request, name))
                .add(Cards.facts()
                        .add("State", state(status))
                        .add("Backlog", backlog(status))
                        .add("Delivered", Cell.of(status.count("delivered")))
                        .add("Failed attempts", Cell.of(status.count("failedAttempts")))
                        .add("Lost", lost(status))
                        .add(
                                "Allowed rate",
                                Cell.of(Formats.withUnit(status.decimal("rate"), "/s"))
                                        .withNote("of " + Formats.withUnit(status.decimal("maxRate"), "/s")))
                        .add("Senders", Cell.of(ProblemCollector.listed(status.texts("senders")))));
        view.add(events(request, "Waiting events", "waiting")
                .ifEmpty("No event awaits a retry.")
                .column("Next attempt", event -> Cell.due(event.time("nextAttempt"), request.now())));
        return view.add(events(request, "Dead letters", "dead-letters")
                .ifEmpty("There is no dead letter.")
                .buttons(event -> ConsoleAction.RETRY.button(request, event.text("id"), name)));
    }

    /** @param list the last segment of the API's path, and the parameter with the cursor */
    private static DataTable<DataRow> events(PageRequest request, String title, String list)
            throws InterruptedException {
        String name = request.parameter("name");
        Map<String, String> query = new HashMap<>(Map.of("subscription", name, "limit", ROWS));
        if (!request.parameter(list).isEmpty()) {
            query.put("from", request.parameter(list));
        }
        DataRow page =
                request.required(request.poll("the " + title.toLowerCase(Locale.ROOT), "/v1/delivery/" + list, query));
        return new DataTable<>(title, page.rows("items"))
                .continued(request.self(), list, page.text("next"))
                .keyedBy(event -> event.text("id"))
                .column(
                        "Event",
                        event -> Cell.code(event.text("id"))
                                .linkedTo(Href.to("delivery")
                                        .with("subscription", name)
                                        .with("id", event.text("id"))))
                .column("Published", event -> request.time(event.time("published")))
                .column("Attempts", event -> Cell.of(event.count("attempts")))
                .column("Last attempt", event -> request.time(event.time("lastAttempt")))
                .column("Last status", event -> Cell.of(event.text("lastStatus")));
    }

    static PageView delivery(PageRequest request) throws InterruptedException {
        String subscription = request.parameter("subscription");
        DataRow event = request.required(
                request.poll("the event", "/v1/delivery/event", request.parameters(List.of("subscription", "id"))));
        DataRow content = event.part("content");
        boolean isDead = event.text("state").equals("dead");
        return new PageView("Event " + event.text("id"))
                .buttons(isDead ? ConsoleAction.RETRY.button(request, event.text("id"), subscription) : List.of())
                .add(Cards.facts()
                        .add("State", Cell.badge(isDead ? StatusLevel.BAD : StatusLevel.NEUTRAL, event.text("state")))
                        .add("Subscription", Cell.of(subscription).linkedTo(Href.to("subscription", subscription)))
                        .add("Published", request.time(event.time("published")))
                        .add("Next attempt", Cell.due(event.time("nextAttempt"), request.now()))
                        .add("Type", Cell.of(content == null ? "" : content.text("type")))
                        .add(
                                "Body",
                                content == null
                                        ? Cell.UNKNOWN
                                        : Cell.of(Formats.bytes(content.count("bytes")))
                                                .withNote(content.text("contentType"))))
                .add(new DataTable<>("Attempts (" + event.count("attemptCount") + ")", event.rows("attempts"))
                        .hint("Only the role admin sees the bodies of responses.")
                        .ifEmpty("No attempt is on record.")
                        .column("Started", attempt -> request.time(attempt.time("start")))
                        .column(
                                "Status",
                                attempt -> Cell.of(attempt.has("status") ? attempt.text("status") : "no response"))
                        .column("Detail", attempt -> Cell.code(attempt.text("detail")))
                        .number("Duration", attempt -> Cell.of(Formats.millis(attempt.decimal("durationMillis")))));
    }
}
