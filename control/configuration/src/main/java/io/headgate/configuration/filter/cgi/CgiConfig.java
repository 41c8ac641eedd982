package io.headgate.configuration.filter.cgi;

import io.headgate.configuration.filter.spi.RedirectTargetConfig;
import io.headgate.configuration.template.TemplateConfig;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the route key {@code cgi}.
 *
 * @param root the document root; null if the endpoint gets none
 * @param resolvesRoot whether the endpoint gets the root with its links resolved
 * @param script the script's path below the root; null to take it from the request's path
 * @param extension ends the segment of the request's path that names the script
 * @param index the script of a directory
 * @param keepEmpty the variables that are sent even if they are empty
 */
public record CgiConfig(
        @Nullable Path root,
        boolean resolvesRoot,
        @Nullable TemplateConfig script,
        String extension,
        String index,
        IfMissing ifMissing,
        List<Variable> variables,
        List<String> keepEmpty) {
    /** The settings of a route without the key. */
    static final CgiConfig DEFAULT = new CgiConfig(
            /* root= */ null,
            /* resolvesRoot= */ false,
            /* script= */ null,
            ".php",
            "index.php",
            new IfMissing.Status(404),
            /* variables= */ List.of(),
            /* keepEmpty= */ List.of());

    public CgiConfig {
        variables = List.copyOf(variables);
        keepEmpty = List.copyOf(keepEmpty);
    }

    /** Returns whether a FastCGI endpoint can be used with these settings: a script is checked below a root. */
    public boolean suitsFastCgi() {
        return root != null || ifMissing instanceof IfMissing.Forward;
    }

    /** The handling of a request whose script does not exist. */
    public sealed interface IfMissing {
        record Status(int status) implements IfMissing {}

        record Redirect(RedirectTargetConfig target) implements IfMissing {}

        /** The script is not checked. */
        record Forward() implements IfMissing {}
    }

    /** A variable that replaces or joins the standard ones. An empty value removes it, unless it is kept. */
    public sealed interface Variable {
        String name();

        /** Unlike a header, a literal may have several lines, as {@code PHP_VALUE} does. */
        record Literal(String name, String value) implements Variable {}

        record Templated(String name, TemplateConfig value) implements Variable {}
    }
}
