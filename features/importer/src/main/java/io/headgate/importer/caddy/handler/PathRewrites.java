package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyPlaceholders;
import io.headgate.importer.caddy.request.CaddyRequest;
import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.output.WholeRegex;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Applies {@code uri} and {@code try_files} to a request. Stateless. */
final class PathRewrites {
    private static final Pattern GROUP_REFERENCE = Pattern.compile("\\$(?:(\\d)|\\{(\\d)})");

    private static final String DIRECTORY = "{path}/";

    private PathRewrites() {}

    static void uri(CaddyDirective directive, CaddyRequest request) {
        directive.translated();
        var placeholders = new CaddyPlaceholders(request);
        switch (directive.arg(0)) {
            case "strip_prefix" -> stripPrefix(placeholders.literal(directive.arg(1)), request);
            case "strip_suffix" ->
                replace("(?i:" + WholeRegex.quote(placeholders.literal(directive.arg(1))) + ")$", "", request);
            case "replace" -> {
                directive.entry().differs("Headgate replaces the first occurrence in the path, and none in the query.");
                replace(WholeRegex.quote(placeholders.literal(directive.arg(1))), directive.arg(2), request);
            }
            case "path_regexp" -> {
                if (!directive.arg(1).startsWith("^")) {
                    directive.entry().differs("Headgate replaces only the first match.");
                }
                replace(directive.arg(1), directive.arg(2), request);
            }
            case "query" -> addParameters(directive, request);
            default -> throw new NoEquivalentException("The importer does not know this operation of uri.");
        }
    }

    private static void addParameters(CaddyDirective directive, CaddyRequest request) {
        var placeholders = new CaddyPlaceholders(request);
        var query = new StringBuilder("?");
        for (CaddyDirective edit :
                directive.args().size() > 1 ? List.of(directive.shifted().inner()) : directive.children()) {
            if (!edit.name().matches("\\+[\\w.-]+")) {
                throw new NoEquivalentException("Headgate adds parameters, or replaces the whole query: use rewrite.");
            }
            String value = URLEncoder.encode(placeholders.literal(edit.arg(0)), StandardCharsets.UTF_8);
            query.append(edit.name().substring(1)).append('=').append(value).append('&');
        }
        directive
                .entry()
                .differs("The new parameters come first, and the others are neither sorted nor encoded again.");
        request.rewrite(query + "{query}");
    }

    static void stripPrefix(String prefix, CaddyRequest request) {
        if (prefix.contains("*") && !prefix.contains("%")) {
            // In a prefix, Caddy takes a star for text.
            replace("^(?i:" + WholeRegex.quote(prefix.startsWith("/") ? prefix : "/" + prefix) + ")", "", request);
            return;
        }
        if (prefix.contains("%")) {
            throw new NoEquivalentException("The importer strips only plain prefixes. Use path_regexp and rewrite.");
        }
        request.stripPrefix(prefix.startsWith("/") ? prefix : "/" + prefix);
    }

    /** Replaces the first match, between groups for the text before and after it. */
    private static void replace(String regex, String replacement, CaddyRequest request) {
        int groups = WholeRegex.ofSearch(regex, /* ignoreCase= */ false)
                .orElseThrow(() -> new NoEquivalentException("Rewrite the expression " + regex + " for Java."))
                .groups();
        if (request.pathMatchesRegex("uri", "^(.*?)(?:" + regex + ")(.*)$")) {
            String middle = GROUP_REFERENCE.matcher(replacement).replaceAll(reference -> {
                int group = Integer.parseInt(reference.group(reference.group(1) == null ? 2 : 1));
                return "{re.uri." + (group + 1) + "}";
            });
            request.rewrite("{re.uri.1}" + middle + "{re.uri." + (groups + 2) + "}");
        }
    }

    /** Rewrites to the first file that exists, or returns the status of a candidate such as {@code =404}. */
    static Optional<Integer> tryFiles(CaddyDirective directive, ChainState state) {
        CaddyRequest request = state.request();
        directive.translated();
        for (CaddyDirective option : directive.children()) {
            if (!option.arg(0).startsWith("first_exist")) {
                option.unsupported("Headgate takes the first file that exists.");
            }
        }
        List<String> candidates = directive.args();
        if (candidates.contains(DIRECTORY) && candidates.getFirst().startsWith("{path}") && request.hasEmptyPath()) {
            request.rewrite("/");
            return Optional.empty();
        }
        boolean runsPhp = state.pending().stream().anyMatch(step -> isDefaultPhp(step.handler()));
        for (int i = 0; i < candidates.size(); i++) {
            String candidate = candidates.get(i).replace("{uri}", "{path}");
            if (candidate.startsWith("=")) {
                return Optional.of(CaddyValues.number(directive, candidate.substring(1), 300, 599));
            }
            if (runsPhp
                    && candidate.equals("{path}")
                    && request.pathMatches(List.of("*.php/*"))
                    && !request.pathMatches(List.of("*.php/"))) {
                // Unlike php_fastcgi, try_files does not split off the path behind a script.
                continue;
            }
            if (runsPhp && candidate.equals(DIRECTORY)) {
                if (request.pathMatches(List.of("*.php", "*.php/*"))) {
                    continue;
                }
                String index = request.pathMatches(List.of("*/")) ? "{path}index.php" : "{path}/index.php";
                if (request.exists(request.fileTest(request.root(), index))) {
                    request.rewrite(index);
                    break;
                }
            }
            String path = candidate.split("\\{?\\?", 2)[0];
            // A fixed last candidate is a front page or a front controller, which is taken to exist.
            boolean isFallback = i == candidates.size() - 1 && !path.contains("{");
            if (isFallback || request.exists(request.fileTest(request.root(), path))) {
                request.rewrite(candidate);
                request.foundFile();
                break;
            }
        }
        return Optional.empty();
    }

    /** Whether a handler runs the {@code index.php} of every directory that {@code try_files} finds. */
    private static boolean isDefaultPhp(SiteHandler handler) {
        return handler.kind().equals("php_fastcgi")
                && handler.matcher() == null
                && handler.directive().children().stream()
                        .noneMatch(option -> option.name().matches("split|try_files")
                                || (option.name().equals("index")
                                        && !option.arg(0).equals("index.php")));
    }
}
