package io.headgate.drill;

/** Builds an HTML document. Only {@link #markup} is not escaped. Confined to one thread. */
final class Html {
    private final StringBuilder page = new StringBuilder();

    /** Appends trusted markup; never pass text from a plan, a program or a report. */
    Html markup(String markup) {
        page.append(markup);
        return this;
    }

    Html text(String text) {
        return markup(text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;"));
    }

    Html element(String tag, String text) {
        return element(tag, "", text);
    }

    /** Appends an element; {@code tag} and {@code classes} are trusted. */
    Html element(String tag, String classes, String text) {
        return markup("<" + tag + (classes.isEmpty() ? "" : " class=\"" + classes + "\"") + ">")
                .text(text)
                .markup("</" + tag + ">\n");
    }

    /** Appends a collapsed block of preformatted text. */
    Html details(String summary, String text) {
        return markup("<details>")
                .element("summary", summary)
                .element("pre", text)
                .markup("</details>\n");
    }

    @Override
    public String toString() {
        return page.toString();
    }
}
