package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.CaddyRequest;
import io.headgate.importer.caddy.request.FileMatcher;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The end of a chain of handlers.
 *
 * @param body the route, without what the other components add
 * @param needs the file that the route serves or runs, if any. Such a route can test for it by itself
 * @param tried the entries of {@code files.try}; empty if the route tests for none
 * @param fallback the route for requests for which none of them exists
 */
record ChainOutcome(
        OutputMap body,
        @Nullable FileMatcher needs,
        List<ValueTemplate> tried,
        @Nullable OutputMap fallback) {

    static ChainOutcome of(OutputMap body) {
        return new ChainOutcome(body, null, List.of(), null);
    }

    static ChainOutcome needing(FileMatcher file, OutputMap body) {
        return new ChainOutcome(body, file, List.of(), null);
    }

    /** Returns an internal redirect to a route. */
    static OutputMap target(OutputMap route) {
        return OutputMap.of("route", route);
    }

    /** Returns one route with this outcome if a file exists and another if not, unless that takes a separate test. */
    Optional<ChainOutcome> ifExists(FileMatcher test, ChainOutcome missing) {
        if (equals(missing)) {
            return Optional.of(this);
        }
        if (!test.equals(needs)) {
            return Optional.empty();
        }
        if (body.has("cgi")) {
            OutputMap checked = body.copy();
            checked.map("cgi").put("if-missing", target(missing.route()));
            return Optional.of(of(checked));
        }
        if (body.map("files").has("try")) {
            // This route only redirects to the directory of a script.
            OutputMap redirect = body.copy();
            redirect.map("files").put("no-index", target(missing.route())).put("fallback", target(missing.route()));
            return Optional.of(of(redirect));
        }
        if (test.path().equals(CaddyRequest.PATH) && !body.map("files").has("listing") && canJoin(missing.body)) {
            OutputMap joined = body.copy();
            joined.map("files").putAll(missing.body.map("files")).remove("try");
            return Optional.of(of(joined));
        }
        // A fixed directory in the list would need an index, and then the other entries would find directories too.
        if (!body.equals(missing.body) || (missing.needs != null && isFixedDirectory(missing.needs.path()))) {
            return Optional.of(new ChainOutcome(body, null, List.of(test.path()), missing.route()));
        }
        Set<ValueTemplate> paths = new LinkedHashSet<>(List.of(test.path()));
        paths.addAll(missing.tried);
        if (missing.needs != null) {
            paths.add(missing.needs.path());
            if (!missing.needs.path().isLiteral()) {
                paths.add(missing.needs.path().plus("/"));
            }
        }
        return Optional.of(new ChainOutcome(body, null, List.copyOf(paths), missing.fallback));
    }

    /** Whether a route only passes directories on to their index scripts, in the root that this one serves. */
    private boolean canJoin(OutputMap other) {
        return other.map("files").has("index-redirect")
                && !other.has("auth")
                && Objects.equals(
                        other.map("files").get("root"), body.map("files").get("root"))
                && other.map("files").get("try") instanceof List<?> tried
                && tried.size() == 1;
    }

    private static boolean isFixedDirectory(ValueTemplate path) {
        return path.isLiteral() && path.text().endsWith("/");
    }

    /** Returns the action and the filters. */
    OutputMap route() {
        if (!body.has("files")) {
            return body;
        }
        OutputMap route = body.copy();
        OutputMap files = route.map("files");
        if (needs != null && !needs.path().equals(CaddyRequest.PATH)) {
            files.put("path", needs.path());
        }
        if (!tried.isEmpty()) {
            files.put("try", tried);
            if (tried.stream().noneMatch(path -> path.toString().endsWith("/"))) {
                files.put("index", List.of()).remove("no-index").remove("listing");
            }
        }
        if (fallback != null) {
            files.put("fallback", target(fallback));
            if (!body.map("files").has("no-index")
                    && !files.has("listing")
                    && !List.of().equals(files.get("index"))) {
                files.put("no-index", target(fallback));
            }
        }
        return route;
    }
}
