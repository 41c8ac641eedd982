package io.headgate.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.samskivert.mustache.Escapers;
import com.samskivert.mustache.Mustache;
import com.samskivert.mustache.Template;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * A Mustache template for HTML or SVG that escapes the values it inserts. Thread-safe.
 *
 * <p>A value is safe in an element's text and in a double-quoted attribute, but not in a script or a style sheet, or as
 * a URL from an untrusted source. Triple braces skip the escaping; use them only for the results of {@link Chart#svg}
 * and {@link ResponsiveChart#html}. A section is omitted if its value is null, false, an empty string or an empty list.
 */
public final class PageTemplate {
    private static final Mustache.Compiler COMPILER = Mustache.compiler()
            .strictSections(true)
            .emptyStringIsFalse(true)
            .withEscaper(
                    Escapers.simple(new String[][] {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}}));

    private final Template template;

    private PageTemplate(Template template) {
        this.template = template;
    }

    /** Parses the class path resource {@code /templates/NAME}. */
    public static PageTemplate load(String name) {
        String path = "/templates/" + name;
        try (InputStream in = PageTemplate.class.getResourceAsStream(path)) {
            if (in == null) {
                throw new IllegalArgumentException("The template " + path + " is not on the class path.");
            }
            return new PageTemplate(COMPILER.compile(new String(in.readAllBytes(), UTF_8)));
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
