package io.headgate.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.samskivert.mustache.Escapers;
import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.Template;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;

/**
 * A Mustache template for HTML or SVG that escapes the values it inserts. Thread-safe.
 *
 * <p>A value is safe in an element's text and in a double-quoted attribute, but not in a script or a style sheet, or as
 * a URL from an untrusted source. Triple braces skip the escaping; use them only for markup that a template has
 * produced. A section is omitted if its value is null, false, an empty string or an empty list. A partial is another
 * resource in {@code /templates}.
 */
public final class PageTemplate {
    private static final Mustache.Compiler COMPILER = Mustache.compiler()
            .strictSections(true)
            .withLoader(name -> new StringReader(source(name)))
            .emptyStringIsFalse(true)
            .withEscaper(
                    Escapers.simple(new String[][] {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}}));

    private final Template template;

    private PageTemplate(Template template) {
        this.template = template;
    }

    /** Parses the class path resource {@code /templates/NAME}. */
    public static PageTemplate load(String name) {
        return new PageTemplate(COMPILER.compile(source(name)));
    }

    /** Returns the text of the class path resource {@code /templates/NAME}, such as a style sheet. */
    public static String source(String name) {
        String path = "/templates/" + name;
        try (InputStream in = PageTemplate.class.getResourceAsStream(path)) {
            if (in == null) {
                throw new IllegalArgumentException("The template " + path + " is not on the class path.");
            }
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(path, e);
        }
    }

    /**
     * Renders the template.
     *
     * @param model a record or a map; records need not be public
     * @throws RuntimeException if the template uses a name that the model lacks, or inserts a null
     */
    public String render(Object model) {
        return template.execute(model);
    }
}
