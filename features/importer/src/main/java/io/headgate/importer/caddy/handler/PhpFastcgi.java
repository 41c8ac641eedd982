package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyRequest;
import io.headgate.importer.caddy.request.FileMatcher;
import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Translates one {@code php_fastcgi} for the requests of one branch. Caddy tries the request's path, the index of its
 * directory, and the front controller. It runs the result if that is a script, and otherwise leaves it to the next
 * handler.
 */
final class PhpFastcgi {
    private static final Set<String> OWN_OPTIONS =
            Set.of("root", "split", "index", "try_files", "env", "resolve_root_symlink", "capture_stderr");

    private final CaddyDirective directive;
    private final ChainState state;
    private final CaddyRequest request;
    private final SiteContext context;
    private final Predicate<String> routesLikeDirectory;
    private final String extension;
    private final String index;

    /** @param routesLikeDirectory whether the site treats a request for an index file like one for its directory */
    PhpFastcgi(CaddyDirective directive, ChainState state, SiteContext context, Predicate<String> routesLikeDirectory) {
        this.routesLikeDirectory = routesLikeDirectory;
        this.directive = directive;
        this.state = state;
        this.context = context;
        request = state.request();
        extension = option("split", ".php");
        index = option("index", "index.php").replaceFirst("^/", "");
    }

    /** Translates a {@code reverse_proxy} with {@code transport fastcgi}, which forwards every request. */
    static ChainOutcome ofTransport(CaddyDirective proxy, ChainState state, SiteContext context) {
        if (!proxy.children("rewrite").isEmpty()) {
            throw new NoEquivalentException("With the transport fastcgi, write rewrite as a directive of its own.");
        }
        List<CaddyDirective> options = new ArrayList<>();
        for (CaddyDirective option : proxy.children()) {
            options.addAll(option.name().equals("transport") ? option.children() : List.of(option));
        }
        options.add(new CaddyDirective("index", List.of("off"), List.of(), proxy.entry()));
        var flat = new CaddyDirective(proxy.name(), proxy.args(), options, proxy.entry());
        var php = new PhpFastcgi(flat, state, context, _ -> false);
        if (flat.children("split").isEmpty()) {
            return php.runWithoutScript();
        }
        proxy.entry()
                .differs("A path that ends in a slash runs its index.php, and PATH_TRANSLATED is not sent. A script in"
                        + " the site's own root must exist on this machine.");
        return php.translate().orElseGet(() -> {
            OutputMap route = php.route();
            route.map("cgi").put("script", php.request.path()).put("if-missing", "forward");
            return ChainOutcome.of(route);
        });
    }

    /** Without {@code split}, the script's name is empty and the whole path is {@code PATH_INFO}. */
    private ChainOutcome runWithoutScript() {
        OutputMap route = route();
        OutputMap cgi = route.map("cgi").put("script", "/").put("if-missing", "forward");
        String root = context.absoluteRoot(scriptRoot(), directive);
        OutputMap standard = OutputMap.of("SCRIPT_FILENAME", root)
                .put("PATH_INFO", request.path())
                .put(
                        "PATH_TRANSLATED",
                        ValueTemplate.literal(root.replaceFirst("/$", "")).plus(request.path()));
        for (String name : List.of("SCRIPT_NAME", "DOCUMENT_URI")) {
            if (!cgi.map("variables").has(name)) {
                standard.put(name, "");
                cgi.add("keep-empty", name);
            }
        }
        cgi.put("variables", standard.putAll(cgi.map("variables")));
        return ChainOutcome.of(route);
    }

    private String option(String name, String otherwise) {
        List<CaddyDirective> options = directive.children(name);
        return options.isEmpty() ? otherwise : options.getLast().arg(0);
    }

    /** Returns the directory in which Caddy looks for files. */
    private String root() {
        return state.placeholders().literal(request.root());
    }

    /** Returns the same directory as PHP sees it, which may run in another container. */
    private String scriptRoot() {
        return state.placeholders().literal(option("root", request.root()));
    }

    private boolean hasOwnRoot() {
        return !root().replaceFirst("/$", "").equals(scriptRoot().replaceFirst("/$", ""));
    }

    /** Returns the outcome, unless the request is for a static file. */
    Optional<ChainOutcome> translate() {
        directive.translated();
        try {
            if (directive.children("split").stream()
                    .anyMatch(split -> split.args().size() > 1)) {
                throw new NoEquivalentException("Headgate runs scripts with one extension on a route.");
            }
            if (!extension.matches("\\.[\\w.-]+") || !index.matches("[\\w-][\\w.-]*")) {
                throw new NoEquivalentException(
                        "Headgate needs an extension such as .php, and an index without a directory.");
            }
            return index.equals("off") || hasFixedScript() ? runIfScript() : search();
        } catch (NoEquivalentException e) {
            // The next handler is usually a file server, which would send the scripts' source.
            return Optional.of(ChainOutcome.of(OutputConfig.deny(new OutputMap(), directive.entry(), e.advice())));
        }
    }

    private Optional<ChainOutcome> search() {
        String inDirectory = "{path}/" + index;
        List<String> candidates = directive.children("try_files").isEmpty()
                ? List.of("{path}", inDirectory, index)
                : directive.children("try_files").getLast().args();
        if (isDirectoryWithoutIndex()) {
            request.rewrite(index);
            return runIfScript();
        }
        boolean isScript = isScript();
        for (String candidate : candidates) {
            FileMatcher file = request.fileTest(root(), candidate);
            if (candidate.equals(inDirectory)) {
                boolean isFixedFile =
                        request.path().isLiteral() && !request.path().text().endsWith("/");
                if (!isScript && !isFixedFile && request.exists(file)) {
                    if (request.hasOriginalPath() && index.endsWith(extension) && routesLikeDirectory.test(index)) {
                        // The route for scripts runs the index, which saves two routes.
                        OutputMap route = redirectToDirectory();
                        route.map("files").put("index-redirect", true);
                        return Optional.of(ChainOutcome.needing(file, route));
                    }
                    boolean isDirectory = request.pathMatches(List.of("*/"));
                    return Optional.of(ChainOutcome.needing(file, isDirectory ? runIndex() : redirectToDirectory()));
                }
            } else if ((file.path().isLiteral() && candidate.equals(candidates.getLast())) || request.exists(file)) {
                request.rewrite(candidate);
                break;
            }
        }
        return runIfScript();
    }

    /** Whether {@code try_files} has rewritten the path to a directory, after looking for its index in vain. */
    private boolean isDirectoryWithoutIndex() {
        List<ValueTemplate.Part> parts = request.path().parts();
        if (parts.size() < 2 || !parts.getLast().equals(new ValueTemplate.Literal("/"))) {
            return false;
        }
        var directory = new ValueTemplate(parts.subList(0, parts.size() - 1));
        return request.isDecided(new FileMatcher(root(), directory.plus("/" + index)))
                || request.isDecided(new FileMatcher(root(), directory.plus(index)));
    }

    private boolean isScript() {
        if (hasOwnRoot() && request.hasOriginalPath()) {
            return request.pathMatchesRegex("script", "^(.*?(?i:" + WholeRegex.quote(extension) + "))(?:/.*)?$");
        }
        FileMatcher file = new FileMatcher(root(), request.path());
        if (!hasFixedScript()
                && request.isDecided(file)
                && request.exists(file)
                && file.path().parts().getLast() instanceof ValueTemplate.Literal(var end)
                && end.matches(".*\\.\\w+")
                && !end.toLowerCase(Locale.ROOT).endsWith(extension)) {
            // Caddy would give PHP a directory as the script. Doing the same would triple the routes.
            directive
                    .entry()
                    .differs("A file that try_files finds is served even if its directory's name ends in " + extension
                            + ".");
            return false;
        }
        return hasFixedScript() || request.pathMatches(List.of("*" + extension, "*" + extension + "/*"));
    }

    private boolean hasFixedScript() {
        return (request.path().text() + "/").contains(extension + "/");
    }

    private Optional<ChainOutcome> runIfScript() {
        if (!isScript()) {
            return Optional.empty();
        }
        ValueTemplate path = request.path();
        OutputMap route = route();
        OutputMap cgi = route.map("cgi");
        if (hasFixedScript()) {
            int end = (path.text() + "/").indexOf(extension + "/") + extension.length();
            List<ValueTemplate.Part> rest = new ArrayList<>(path.parts());
            rest.set(0, new ValueTemplate.Literal(path.text().substring(end)));
            // No client chooses this script, and it may exist only where PHP runs.
            cgi.put("script", path.text().substring(0, end)).put("if-missing", "forward");
            if (!new ValueTemplate(rest).parts().isEmpty()) {
                cgi.map("variables").put("PATH_INFO", new ValueTemplate(rest));
            }
        } else if (!path.equals(CaddyRequest.PATH)) {
            runInOwnRoot(path, cgi.put("script", path));
        } else if (hasOwnRoot()) {
            runInOwnRoot(state.placeholders().template("{re.script.1}"), cgi);
        }
        return Optional.of(ChainOutcome.needing(new FileMatcher(root(), path), route));
    }

    private OutputMap runIndex() {
        OutputMap route = route();
        if (!request.path().equals(CaddyRequest.PATH)) {
            route.map("cgi").put("script", request.path().plus("/" + index));
        } else if (!index.equals("index.php")) {
            route.map("cgi").put("index", index);
        }
        runInOwnRoot(request.path().plus(index), route.map("cgi"));
        return route;
    }

    /** Lets Headgate look for a script in the site's root, and PHP run it from the directive's. */
    private void runInOwnRoot(ValueTemplate script, OutputMap cgi) {
        if (!hasOwnRoot()) {
            return;
        }
        if (index.equals("off")) {
            cgi.put("if-missing", "forward");
            return;
        }
        String remote = context.absoluteRoot(scriptRoot(), directive);
        cgi.put("if-missing", 404)
                .map("variables")
                .put("DOCUMENT_ROOT", remote)
                .put(
                        "SCRIPT_FILENAME",
                        ValueTemplate.literal(remote.replaceFirst("/$", "")).plus(script));
    }

    /** The route must not get a path that ends in a slash without {@code index-redirect}: it would send the index. */
    private OutputMap redirectToDirectory() {
        if (!request.path().equals(CaddyRequest.PATH) && !request.path().equals(ValueTemplate.variable("1"))) {
            throw new NoEquivalentException("The importer cannot search for " + index + " in a rewritten path.");
        }
        return state.route(directive)
                .remove("compress")
                .put(
                        "files",
                        OutputMap.of("root", context.absoluteRoot(root(), directive))
                                .put("try", List.of(request.path().plus("/")))
                                .put("index", List.of(index))
                                .put("canonical-redirects", true));
    }

    private OutputMap route() {
        List<CaddyDirective> proxyOptions = directive.children().stream()
                .filter(option -> !OWN_OPTIONS.contains(option.name()))
                .toList();
        var proxy = new CaddyDirective(directive.name(), directive.args(), proxyOptions, directive.entry());
        OutputMap route = ReverseProxy.forward(proxy, state, context, /* isFastCgi= */ true);
        String root = hasFixedScript() || index.equals("off") ? scriptRoot() : root();
        OutputMap cgi = route.map("cgi");
        cgi.map("variables")
                .put("REMOTE_HOST", ValueTemplate.variable("peer"))
                .put("REDIRECT_STATUS", "")
                .put("SERVER_ADDR", "");
        cgi.put("root", context.absoluteRoot(root, directive));
        if (!extension.equals(".php")) {
            cgi.put("extension", extension);
        }
        for (CaddyDirective variable : directive.children("env")) {
            if (!variable.arg(0).matches("(?!CONTENT_LENGTH$)[\\w.-]{1,128}")) {
                variable.unsupported("Headgate cannot set a variable of this name.");
                continue;
            }
            if (variable.arg(0).equals("SCRIPT_FILENAME") && !cgi.has("if-missing")) {
                cgi.put("if-missing", 404);
            }
            ValueTemplate value = state.placeholders().template(variable.arg(1));
            cgi.map("variables").put(variable.arg(0), value);
            if (value.text().isEmpty()) {
                cgi.add("keep-empty", variable.arg(0));
            }
        }
        if (directive.children("resolve_root_symlink").stream()
                .anyMatch(option -> !option.args().contains("false"))) {
            if (hasOwnRoot()) {
                directive
                        .entry()
                        .differs("With a root of its own, links are not resolved."
                                + " Reset PHP's opcache when one changes.");
            } else {
                cgi.put("resolve-root", true);
            }
        }
        return route;
    }
}
