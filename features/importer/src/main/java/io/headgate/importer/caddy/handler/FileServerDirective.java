package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyPlaceholders;
import io.headgate.importer.caddy.request.CaddyRequest;
import io.headgate.importer.caddy.request.FileMatcher;
import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.header.HeaderEdit;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.source.UnsetVariables;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Translates one {@code file_server} for the requests of one branch. */
final class FileServerDirective {

    private static final List<String> ENCODINGS = List.of("br", "zstd", "gzip");

    private final CaddyDirective directive;
    private final ChainState state;
    private final SiteContext context;
    private final String root;
    private final boolean hasFixedRoot;
    private final FileMatcher file;

    /** @throws NoEquivalentException if the root depends on more than the host */
    FileServerDirective(CaddyDirective directive, ChainState state, SiteContext context) {
        this.context = context;
        this.directive = directive;
        this.state = state;
        directive.translated();
        List<CaddyDirective> roots = directive.children("root");
        String configured =
                roots.isEmpty() ? state.request().root() : roots.getLast().arg(0);
        FileMatcher directory = state.request().below(configured, ValueTemplate.EMPTY);
        hasFixedRoot = directory.path().equals(ValueTemplate.EMPTY);
        root = hasFixedRoot ? resolveEmptyPath(directory.root()) : directory.root();
        file = new FileMatcher(root, directory.path().plus(state.request().path()));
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
        return file;
    }

    boolean passesThrough() {
        return !directive.children("pass_thru").isEmpty();
    }

    /**
     * Whether the request names a hidden file, and needs a route of its own. With {@code files.hide} alone, such a file
     * would count as missing in the tests that come first.
     */
    boolean hides() {
        if (!hasFixedRoot || !(passesThrough() || state.request().hasTestedFiles())) {
            return false;
        }
        return state.request()
                .pathMatches(hidden().stream()
                        .flatMap(pattern -> asPathPatterns(pattern).stream())
                        .toList());
    }

    /** Returns the patterns of a {@code path} matcher for an entry of {@code files.hide}, if there are any. */
    private static List<String> asPathPatterns(String hidden) {
        if (!hidden.matches("\\*?[^*?]+|[^*?/]+\\*")) {
            return List.of();
        }
        String start = hidden.matches("[*/].*") ? hidden : "*/" + hidden;
        return hidden.endsWith("*") ? List.of(start) : List.of(start, start + "/*");
    }

    /** Returns the value of {@code files.hide}. Caddy always hides the Caddyfile. */
    private List<String> hidden() {
        List<String> names = new ArrayList<>(List.of(
                context.file().toString(),
                Path.of(directive.entry().at().file()).toAbsolutePath().toString()));
        for (CaddyDirective hide : directive.children("hide")) {
            for (String argument : hide.args()) {
                String name = state.placeholders().literal(argument);
                names.add(name);
                unlisted(name).ifPresent(entry -> {
                    names.add(entry);
                    hide.entry()
                            .differs("Caddy leaves " + entry + " out of the listing of every directory. Headgate"
                                    + " also responds to it with 404.");
                });
            }
        }
        return names.stream()
                .filter(name -> !name.isEmpty())
                .flatMap(name -> (name.contains("/") ? belowRoot(name) : Optional.of(name)).stream())
                // Headgate hides the names that start with a dot anyway, except for this one.
                .filter(pattern -> !pattern.matches("(.*/)?\\..*")
                        || pattern.contains(".well-known")
                        || matches(pattern, ".well-known"))
                .map(FileServerDirective::checked)
                .distinct()
                .toList();
    }

    /**
     * Returns the name that a path keeps out of listings. Caddy tests their entries as if they were in its working
     * directory, which is taken to be that of the Caddyfile.
     */
    private Optional<String> unlisted(String pattern) {
        List<String> path = segments(pattern);
        return browses()
                        && pattern.contains("/")
                        && !path.isEmpty()
                        && !path.getLast().startsWith(".")
                        && path.subList(0, path.size() - 1).equals(segments("."))
                ? Optional.of(path.getLast())
                : Optional.empty();
    }

    private boolean browses() {
        return directive.args().contains("browse")
                || !directive.children("browse").isEmpty();
    }

    /** Converts a pattern for paths in the file system, unless it matches nothing in the root. */
    private Optional<String> belowRoot(String pattern) {
        List<String> hidden = segments(pattern);
        List<String> base = segments(root);
        if (!UnsetVariables.in(root).isEmpty()) {
            // The root may turn out to be any directory.
            return Optional.of(hidden.isEmpty() ? "*" : hidden.getLast());
        }
        for (int i = 0; i < Math.min(base.size(), hidden.size()); i++) {
            if (!matches(hidden.get(i), base.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(
                hidden.size() <= base.size()
                        ? "*"
                        : "/" + String.join("/", hidden.subList(base.size(), hidden.size())));
    }

    private List<String> segments(String path) {
        List<String> segments = new ArrayList<>();
        for (String segment :
                ((path.startsWith("/") ? "" : context.file().resolveSibling("") + "/") + path).split("/", -1)) {
            if (segment.equals("..") && !segments.isEmpty()) {
                segments.removeLast();
            } else if (!segment.matches("\\.{0,2}")) {
                segments.add(segment);
            }
        }
        return segments;
    }

    private static boolean matches(String pattern, String name) {
        return name.matches(
                WholeRegex.quote(checked(pattern)).replace("\\*", ".*").replace("\\?", "."));
    }

    private static String checked(String pattern) {
        if (pattern.matches("(?s).*[\\[\\\\\\p{Cntrl}].*")) {
            throw new NoEquivalentException("files.hide has only the wildcards * and ?.");
        }
        return pattern;
    }

    private static List<String> index(CaddyDirective option) {
        List<String> names = option.args().stream()
                .map(name -> name.replaceFirst("^\\.?/", ""))
                .filter(name -> !name.isEmpty())
                .toList();
        List<String> plain = names.stream()
                .filter(name -> name.matches("(?!\\.\\.?$)[^/\\\\{\\p{Cntrl}]+"))
                .toList();
        if (!plain.equals(names)) {
            option.unsupported("An index is the fixed name of a file, without a directory.");
        }
        return plain;
    }

    private static List<String> precompressed(CaddyDirective option) {
        if (!ENCODINGS.containsAll(option.args())) {
            throw option.invalid(option.args() + " (expected: br, zstd or gzip)");
        }
        return option.args().isEmpty() ? ENCODINGS : option.args();
    }

    /** Returns the status that replaces 200, unless the file is an error's page and has the status of that error. */
    Optional<Integer> status() {
        return directive.children("status").stream().reduce((_, last) -> last).flatMap(option -> {
            int status = CaddyValues.number(option, state.placeholders().literal(option.arg(0)), 100, 599);
            int error = state.request().errorStatus();
            if (status == (error == 0 ? 200 : error)) {
                return Optional.empty();
            }
            if (error != 0 || status < 400 || state.request().hasTestedFiles()) {
                option.unsupported("To serve a file with another status, use error-pages.");
                return Optional.empty();
            }
            option.entry()
                    .differs("The file is an error page, so every method gets it"
                            + (isFixedFile() ? "." : ", and a final slash is not redirected."));
            return Optional.of(status);
        });
    }

    private boolean isFixedFile() {
        return file.path().isLiteral() && !file.path().text().endsWith("/");
    }

    /** Returns Caddy's redirect for a path that ends in the name of the fixed file and a slash, if this one does. */
    Optional<OutputMap> slashRedirect() {
        if (!isFixedFile() || !directive.children("disable_canonical_uris").isEmpty()) {
            return Optional.empty();
        }
        String path = file.path().text();
        CaddyRequest original = state.request().failed(0);
        if (!original.pathMatchesRegex(
                "file", "^(.*" + WholeRegex.quote(path.substring(path.lastIndexOf('/'))) + ")/$")) {
            return Optional.empty();
        }
        ValueTemplate location = new CaddyPlaceholders(original).template("{re.file.1}{?query}");
        return Optional.of(state.route(directive)
                .remove("compress")
                .put("redirect", OutputMap.of("status", 308).put("location", location)));
    }

    /** Returns the route, without the path of the file. */
    OutputMap route() {
        String absolute = context.absoluteRoot(root, directive);
        context.outsideLinks(absolute).ifPresent(directive.entry()::differs);
        OutputMap files = OutputMap.of("root", absolute)
                .put("index", List.of("index.html", "index.txt"))
                .put("no-index", 404)
                .put("canonical-redirects", true)
                .put("charset", "utf-8");
        for (CaddyDirective option : directive.children()) {
            switch (option.name()) {
                case "root", "hide", "browse", "status" -> {}
                case "pass_thru" -> files.remove("no-index");
                case "index" -> files.put("index", index(option));
                case "precompressed" -> files.put("precompressed", precompressed(option));
                case "disable_canonical_uris" ->
                    option.entry().differs("Headgate redirects a directory to its URL with a slash.");

                case "etag_file_extensions" ->
                    option.entry().differs("Headgate derives the ETag from the time and size.");
                default -> option.unsupported("See the keys of files.");
            }
        }
        if (browses()) {
            directive
                    .entry()
                    .differs("Listings are Headgate's own page, in HTML, without names that start with a dot.");
            files.put("listing", true).remove("no-index");
        }
        List<String> hidden = hidden();
        if (!hidden.isEmpty()) {
            files.put("hide", hidden);
        }
        var vary = HeaderEdit.add("vary", ValueTemplate.literal("Accept-Encoding"));
        return state.fileRoute(directive, files.has("precompressed") ? List.of() : List.of(vary))
                .put("files", files);
    }
}
