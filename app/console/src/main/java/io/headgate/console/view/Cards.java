package io.headgate.console.view;

import io.headgate.console.data.StatusLevel;
import io.headgate.report.PageTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A row of labeled values, such as the key figures of a page. Confined to one thread. */
public final class Cards implements PageBlock {
    private static final PageTemplate TEMPLATE = PageTemplate.load("console-cards.html");

    record Card(String label, Cell cell, String tone) {}

    private final String layout;
    private final List<Card> cards = new ArrayList<>();

    private Cards(String layout) {
        this.layout = layout;
    }

    /** Creates a row of large figures. */
    public static Cards figures() {
        return new Cards("figures");
    }

    /** Creates a compact list of an object's properties. */
    public static Cards facts() {
        return new Cards("facts");
    }

    public Cards add(String label, Cell cell) {
        return add(label, cell, StatusLevel.NEUTRAL);
    }

    /** Adds a figure that is highlighted, by a color and a symbol, if its level is a warning or worse. */
    public Cards add(String label, Cell cell, StatusLevel level) {
        String tone = level.compareTo(StatusLevel.WARNING) <= 0 ? Formats.style(level) : "";
        cards.add(new Card(Formats.line(label, Cell.MAX_CHARS), cell, tone));
        return this;
    }

    @Override
    public String html() {
        return TEMPLATE.render(Map.of("layout", layout, "cards", cards));
    }
}
