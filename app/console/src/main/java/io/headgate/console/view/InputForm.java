package io.headgate.console.view;

import io.headgate.console.data.Href;
import io.headgate.report.PageTemplate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A form, which the console's script submits. Confined to one thread. */
public final class InputForm implements PageBlock {
    private static final PageTemplate TEMPLATE = PageTemplate.load("console-form.html");

    /** The kinds of input. */
    public enum Kind {
        LINE,
        /** A few lines. */
        LINES,
        /** A document, such as YAML. */
        EDITOR,
        /** A checkbox for a risky choice, which has the value {@code true} if it is ticked. */
        CONSENT,
        HIDDEN
    }

    /**
     * An input.
     *
     * @param example shown while it is empty
     */
    public record Field(Kind kind, String name, String label, String example, boolean isRequired) {
        public static Field optional(String name, String label, String example) {
            return new Field(Kind.LINE, name, label, example, /* isRequired= */ false);
        }

        public static Field required(String name, String label, String example) {
            return new Field(Kind.LINE, name, label, example, /* isRequired= */ true);
        }

        public Field as(Kind other) {
            return new Field(other, name, label, example, isRequired);
        }
    }

    // The model of console-form.html.

    record Input(Field field, String content) {
        boolean isLine() {
            return field.kind == Kind.LINE;
        }

        boolean isMultiline() {
            return field.kind == Kind.LINES || field.kind == Kind.EDITOR;
        }

        int height() {
            return field.kind == Kind.EDITOR ? (int) Math.clamp(content.lines().count() + 2, 6L, 28L) : 2;
        }

        boolean isConsent() {
            return field.kind == Kind.CONSENT;
        }

        boolean isTicked() {
            return content.equals("true");
        }

        boolean isHidden() {
            return field.kind == Kind.HIDDEN;
        }
    }

    record Submit(String label, String page) {}

    private final String title;
    private final String method;
    private final List<Input> inputs = new ArrayList<>();
    private final List<Submit> submits = new ArrayList<>();
    private final List<Button> links = new ArrayList<>();

    private InputForm(String title, String method) {
        this.title = title;
        this.method = method;
    }

    /** Creates a form that opens a page with its values in the URL. */
    public static InputForm query(String title) {
        return new InputForm(title, "get");
    }

    /** Creates a form that posts its values. */
    public static InputForm post(String title) {
        return new InputForm(title, "post");
    }

    /** Returns a search box for the parameter {@code q} of the current page. */
    public static InputForm search(Href current, String label) {
        var form = new InputForm("", "get").add(Field.optional("q", label, ""), current.parameter("q"));
        if (!current.parameter("name").isEmpty()) {
            form.hidden("name", current.parameter("name"));
        }
        return form.submit("Search", current.page());
    }

    public InputForm add(Field field, String content) {
        inputs.add(new Input(field, content));
        return this;
    }

    public InputForm hidden(String name, String content) {
        return add(Field.optional(name, "", "").as(Kind.HIDDEN), content);
    }

    /** Adds a button that submits the form to a page. The first is the default. */
    public InputForm submit(String label, String page) {
        submits.add(new Submit(label, page));
        return this;
    }

    public InputForm link(String label, Href href) {
        links.add(Button.of(label, href));
        return this;
    }

    @Override
    public String html() {
        String layout = title.isEmpty() && method.equals("get") ? "inline" : "panel";
        return TEMPLATE.render(Map.of(
                "title", title, "method", method, "layout", layout, "inputs", inputs, "submits", submits, "buttons",
                links));
    }
}
