package io.headgate.console.view;

import io.headgate.console.data.MissingNode;
import io.headgate.console.data.Reading;
import io.headgate.console.data.StatusLevel;
import io.headgate.report.PageTemplate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The content of a page: its heading and its blocks. Confined to one thread. */
public final class PageView {
    private static final PageTemplate TEMPLATE = PageTemplate.load("console-page.html");

    /**
     * What the frame shows around a page.
     *
     * @param section the entry of the navigation to which the page belongs
     * @param user the signed-in user and the role; empty without a session
     * @param readings those that the page has used
     * @param missingNodes the nodes whose current data those readings lack
     */
    public record Frame(
            String section,
            String node,
            String user,
            boolean hasSql,
            List<Reading<?>> readings,
            List<MissingNode> missingNodes,
            Instant now) {}

    /** The model of console-page.html. */
    record Model(
            Frame frame,
            String title,
            String subtitle,
            boolean isLive,
            String age,
            List<Button> buttons,
            List<String> warnings,
            List<String> blocks) {}

    private final String title;
    private final List<Button> buttons = new ArrayList<>();
    private final List<PageBlock> blocks = new ArrayList<>();
    private String subtitle = "";
    private int status = 200;

    public PageView(String title) {
        this.title = Formats.line(title, Cell.MAX_CHARS);
    }

    public PageView subtitle(String text) {
        subtitle = Formats.line(text, Cell.MAX_CHARS);
        return this;
    }

    public PageView buttons(List<Button> more) {
        buttons.addAll(more);
        return this;
    }

    public PageView add(PageBlock block) {
        blocks.add(block);
        return this;
    }

    /** Adds a table unless it has no rows. */
    public PageView addUnlessEmpty(DataTable<?> table) {
        return table.isEmpty() ? this : add(table);
    }

    public PageView withStatus(int httpStatus) {
        status = httpStatus;
        return this;
    }

    public int status() {
        return status;
    }

    /**
     * Renders the page.
     *
     * @param isLive whether the script polls the page
     */
    public String html(Frame frame, boolean isLive) {
        String age = frame.readings.stream()
                .filter(reading -> reading.value() != null)
                .map(Reading::age)
                .max(Comparator.naturalOrder())
                .map(oldest -> "Updated " + Formats.duration(oldest) + " ago")
                .orElse("");
        return TEMPLATE.render(new Model(
                frame,
                title,
                subtitle,
                isLive,
                isLive ? age : "",
                buttons,
                Stream.concat(frame.readings.stream().flatMap(PageView::warning), missing(frame))
                        .map(Banner::html)
                        .toList(),
                blocks.stream().map(PageBlock::html).toList()));
    }

    /** Returns the banner that names the nodes that the page's values lack. */
    private static Stream<Banner> missing(Frame frame) {
        List<String> sentences = frame.missingNodes.stream()
                .map(node -> describe(node, frame.now))
                .toList();
        return switch (sentences.size()) {
            case 0 -> Stream.empty();
            case 1 -> Stream.of(new Banner(StatusLevel.WARNING, sentences.getFirst()));
            default ->
                Stream.of(new Banner(
                        StatusLevel.WARNING,
                        "This page lacks current data of " + sentences.size() + " nodes.",
                        sentences));
        };
    }

    private static String describe(MissingNode node, Instant now) {
        Instant seen = node.lastSeen();
        return "Node " + node.name()
                + switch (node.cause()) {
                    case LOST -> " is lost, so the values on this page omit it.";
                    case OUTDATED -> " runs an earlier release, so rates, latencies and traffic charts omit it.";
                    case SILENT ->
                        " does not respond, so "
                                + (seen == null
                                        ? "the values on this page omit it"
                                        : "this page includes its values from " + Formats.relative(seen, now))
                                + " (" + node.why() + ").";
                };
    }

    /** Returns the banner of a reading that is missing or not current. */
    private static Stream<Banner> warning(Reading<?> reading) {
        String problem = reading.problem();
        List<String> cause = problem == null ? List.of() : List.of(problem);
        if (reading.value() == null) {
            return Stream.of(
                    problem == null
                            ? new Banner(StatusLevel.NEUTRAL, "Loading " + reading.source() + "…")
                            : new Banner(StatusLevel.WARNING, "Cannot read " + reading.source() + ".", cause));
        }
        if (reading.isCurrent()) {
            return Stream.empty();
        }
        String message = "Showing " + reading.source() + " as of " + Formats.duration(reading.age()) + " ago.";
        return Stream.of(new Banner(StatusLevel.WARNING, message, cause));
    }
}
