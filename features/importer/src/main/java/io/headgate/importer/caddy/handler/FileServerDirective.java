package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyRequest;
import io.headgate.importer.caddy.request.FileMatcher;
import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.header.HeaderEdit;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Translates one {@code file_server} for the requests of one branch. */
final class FileServerDirective {

    private final CaddyDirective directive;
    private final ChainState state;
    private final SiteContext context;
    private final String root;

    /** @throws NoEquivalentException if the root depends on the request */
    FileServerDirective(CaddyDirective directive, ChainState state, SiteContext context) {
        this.context = context;
        this.directive = directive;
        this.state = state;
        directive.translated();
        List<CaddyDirective> roots = directive.children("root");
        root = resolveEmptyPath(state.placeholders()
                .literal(
                        roots.isEmpty()
                                ? state.request().root()
                                : roots.getLast().arg(0)));
        if (!directive.children("fs").isEmpty()) {
            throw new NoEquivalentException("Headgate serves only the local file system.");
        }
    }

    /** Rewrites a path of which a removed prefix has left nothing, and returns the root below which it lies. */
    private String resolveEmptyPath(String configured) {
        CaddyRequest request = state.request();
        if (passesThrough()
                || request.isDecided(new FileMatcher(configured, request.path()))
                || !request.hasEmptyPath()) {
            return configured;
        }
        // With handle_path /robots.txt, the root can be that file itself.
        int slash = configured.lastIndexOf('/');
        boolean isFile = slash > 0
                && configured.indexOf('.', slash) > 0
                && request.removedPrefixEndsWith(configured.substring(slash));
        request.rewrite(isFile ? configured.substring(slash) : "/");
        return isFile ? configured.substring(0, slash) : configured;
    }

    /** Returns the file that the request names. */
    FileMatcher file() {
        return new FileMatcher(root, state.request().path());
    }

    boolean passesThrough() {
        return !directive.children("pass_thru").isEmpty();
    }

    /** Whether the request names a file in {@code hide}, or the Caddyfile, which Caddy always hides. */
    boolean hides() {
        Path caddyfile = context.file();
        Path base = caddyfile.resolveSibling(root).normalize();
        List<String> hidden = new ArrayList<>(List.of(caddyfile.toString()));
        directive.children("hide").forEach(hide -> hidden.addAll(hide.args()));
        List<String> patterns = new ArrayList<>();
        for (String each : hidden) {
            String name = state.placeholders().literal(each);
            Path file = caddyfile.resolveSibling(name).normalize();
            if (name.contains("/")) {
                if (file.startsWith(base)) {
                    patterns.addAll(List.of("/" + base.relativize(file), "/" + base.relativize(file) + "/*"));
                }
            } else if (!name.startsWith(".")) {
                // Headgate hides names that start with a dot anyway.
                patterns.addAll(component(name));
            }
        }
        return state.request().pathMatches(patterns);
    }

    /** Returns the patterns for paths in which a segment matches a name. */
    private static List<String> component(String name) {
        if (!name.matches("\\*?[^*?\\[]+|[^*?\\[]+\\*")) {
            throw new NoEquivalentException("The importer translates hide only with a star at one end of a name.");
        }
        String start = name.startsWith("*") ? name : "*/" + name;
        return name.endsWith("*") ? List.of(start) : List.of(start, start + "/*");
    }

    /** Returns the index files that {@code hide} does not name. */
    private List<String> visible(List<String> index) {
        List<String> hidden = directive.children("hide").stream()
                .flatMap(hide -> hide.args().stream())
                .map(name -> WholeRegex.quote(name.substring(name.lastIndexOf('/') + 1))
                        .replace("\\*", ".*"))
                .toList();
        return index.stream()
                .filter(name -> hidden.stream().noneMatch(name::matches))
                .toList();
    }

    /** Returns the route, without the path of the file. */
    OutputMap route() {
        String absolute = context.absoluteRoot(root, directive);
        context.outsideLinks(absolute).ifPresent(directive.entry()::differs);
        OutputMap files = OutputMap.of("root", absolute)
                .put("index", visible(List.of("index.html", "index.txt")))
                .put("no-index", 404)
                .put("canonical-redirects", true)
                .put("charset", "utf-8");
        for (CaddyDirective option : directive.children()) {
            switch (option.name()) {
                case "root", "hide", "browse" -> {}
                case "pass_thru" -> files.remove("no-index");
                case "index" -> files.put("index", visible(option.args()));
                case "precompressed" ->
                    files.put("precompressed", option.args().isEmpty() ? List.of("br", "zstd", "gzip") : option.args());
                case "disable_canonical_uris" ->
                    option.entry().differs("Headgate redirects a directory to its URL with a slash.");

                case "etag_file_extensions" ->
                    option.entry().differs("Headgate derives the ETag from the time and size.");
                default -> option.unsupported("To serve a file with another status, use error-pages.");
            }
        }
        if (directive.args().contains("browse") || !directive.children("browse").isEmpty()) {
            addListing(files);
        }
        var vary = HeaderEdit.add("vary", ValueTemplate.literal("Accept-Encoding"));
        return state.fileRoute(directive, files.has("precompressed") ? List.of() : List.of(vary))
                .put("files", files);
    }

    private void addListing(OutputMap files) {
        if (directive.children("hide").stream()
                .flatMap(hide -> hide.args().stream())
                .anyMatch(name -> !name.matches("(.*/)?\\.[^/]+"))) {
            directive.entry().unsupported("A listing would show the names in hide, so directories are not listed.");
            return;
        }
        directive.entry().differs("Listings are Headgate's own page, in HTML, without names that start with a dot.");
        files.put("listing", true).remove("no-index");
    }
}
