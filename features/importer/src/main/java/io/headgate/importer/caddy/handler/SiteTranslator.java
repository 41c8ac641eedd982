package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.handler.ChainState.Step;
import io.headgate.importer.caddy.request.CaddyMatchers;
import io.headgate.importer.caddy.request.CaddyMatchers.Purpose;
import io.headgate.importer.caddy.request.CaddyRequest;
import io.headgate.importer.caddy.request.FileMatcher;
import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.request.PathFacts;
import io.headgate.importer.caddy.request.PendingMatcher;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.match.BranchExplorer;
import io.headgate.importer.match.ConditionalRoute;
import io.headgate.importer.output.ErrorPageEntry;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.Units;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.source.SourceException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Translates the directives of one site, as the package's manual describes. Confined to one import. */
public final class SiteTranslator {
    public static final String CACHE_ADVICE = "The plugin is not translated. Add the key cache to the routes.";

    /** For one host. Each handler that a branch reaches is a step. */
    private static final int MAX_STEPS = 2_000_000;

    /** Each independent matcher on a directive that does not end the request can double the routes. */
    private static final int MAX_ROUTES = 2_048;

    /** A higher limit is as good as none. */
    private static final long MAX_BODY_BYTES = 1_000_000_000_000L;

    /** The largest size that Headgate accepts without a unit. */
    private static final long MAX_PLAIN_BYTES = 999_999_999;

    private static final long KIB = 1_024;

    /** Bounds the recursion over file tests, authentication, and named routes that invoke themselves. */
    private static final int MAX_DEPTH = 128;

    /** The directives, matchers and lines of {@code header} in which a placeholder can be looked up at run time. */
    private static final Pattern TAKES_TEMPLATES =
            Pattern.compile("(?s)(map|(request_)?header(_up|_down)?|redir|respond|body|env"
                    + "|expression|vars_regexp|not|[@+>?A-Z]\\S*) .*|vars \\{.*");

    private static final String TEMPLATES_ADVICE = "Headgate would serve the templates' source.";
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{[\\w.-]+}");

    private final CaddyDirective site;
    private final SiteContext context;
    private final List<SiteHandler> handlers;
    private final List<SiteHandler> errorHandlers;
    private final Map<String, Boolean> indexesLikeDirectory = new HashMap<>();
    private final @Nullable Object logs;
    private final boolean usesGroups;
    private final int maxRoutes;

    /** The placeholders that directives need at import time, such as those in the address of an upstream. */
    private final Set<String> fixedPlaceholders;

    private int steps;

    public SiteTranslator(CaddyDirective site, SiteContext context) {
        this.site = site;
        this.context = context;
        logs = SiteLogs.of(site, context).orElse(null);
        usesGroups = site.tree()
                .flatMap(each -> each.args().stream())
                .anyMatch(arg -> arg.contains("{re.") || arg.contains("{http.regexp."));
        maxRoutes = MAX_ROUTES + (int) site.tree().count();
        fixedPlaceholders = site.tree()
                .filter(each ->
                        !TAKES_TEMPLATES.matcher(String.join(" ", each.words())).matches())
                .flatMap(each -> each.args().stream())
                .flatMap(arg -> PLACEHOLDER.matcher(arg).results())
                .map(MatchResult::group)
                .collect(Collectors.toSet());
        List<SiteHandler> all = SiteHandler.of(site, Map.of(), context.order());
        handlers = all.stream()
                .filter(handler -> !handler.kind().equals("handle_errors"))
                .toList();
        errorHandlers = all.stream()
                .filter(handler -> handler.kind().equals("handle_errors"))
                .sorted(Comparator.comparing(
                        handler -> handler.directive().args().isEmpty()))
                .toList();
    }

    /**
     * Returns routes of which the first match treats a request as the site does. The last matches every request.
     *
     * @throws SourceException if a directive is malformed, or the site needs too many routes
     */
    public List<ConditionalRoute> routes(CaddyRequest.Origin origin) {
        steps = 0;
        List<ConditionalRoute> routes =
                PathFacts.explore(BranchExplorer.of(site.entry().at(), List.of()), context.output(), facts -> {
                    var state = new ChainState(new CaddyRequest(origin, facts));
                    state.enter(handlers, 0);
                    if (logs != null) {
                        state.filters().put(SiteLogs.KEY, logs);
                    }
                    OutputMap route = run(state, 0).route();
                    if (logs != null && !route.has(SiteLogs.KEY)) {
                        route = route.copy().put(SiteLogs.KEY, logs);
                    }
                    return state.tracing().isEmpty() ? route : route.copy().putAll(state.tracing());
                });
        if (routes.size() > maxRoutes) {
            throw tooComplex();
        }
        return routes;
    }

    private SourceException tooComplex() {
        return site.invalid("its matchers have too many combinations, or a named route invokes itself. Move"
                + " directives into the handle blocks that need them.");
    }

    private ChainOutcome run(ChainState state, int forks) {
        while (!state.pending().isEmpty()) {
            Step step = state.pending().getFirst();
            if (++steps > MAX_STEPS || Math.max(forks, step.depth()) > MAX_DEPTH) {
                throw tooComplex();
            }
            try {
                Optional<ChainOutcome> outcome = step(state.pending().removeFirst(), state, forks);
                if (outcome.isPresent()) {
                    return outcome.get();
                }
            } catch (FileMatcher.Undecided undecided) {
                state.pending().push(step);
                return fork(undecided.test(), step.handler(), state, forks + 1);
            }
        }
        int status = state.request().errorStatus();
        OutputMap route = status == 0 ? state.route().comment("No directive responds.") : state.route();
        return ChainOutcome.of(StaticResponses.empty(route, status == 0 ? 200 : status));
    }

    private ChainOutcome fork(FileMatcher test, SiteHandler cause, ChainState state, int forks) {
        ChainOutcome present = run(assuming(test, /* exists= */ true, state), forks);
        ChainOutcome missing = run(assuming(test, /* exists= */ false, state), forks);
        return present.ifExists(test, missing).orElseGet(() -> {
            CaddyDirective directive = cause.directive();
            if (!test.path().isLiteral() && StaticResponses.mayReject(present.body())) {
                directive.entry().differs("A link that leaves the root counts as missing. See files.symlinks.");
            }
            OutputMap files = OutputMap.of("root", context.absoluteRoot(test.root(), directive))
                    .put("try", List.of(test.path()))
                    .put("hidden", true)
                    .put("found", ChainOutcome.target(present.route()))
                    .put("fallback", ChainOutcome.target(missing.route()));
            if (StaticResponses.mayReject(present.body())
                    && test.path().parts().getLast() instanceof ValueTemplate.Variable) {
                // Caddy finds the file for /FILE/ too.
                files.put("canonical-redirects", true);
            }
            return ChainOutcome.of(OutputMap.of("files", files).source(directive.entry()));
        });
    }

    private static ChainState assuming(FileMatcher test, boolean exists, ChainState state) {
        ChainState branch = state.copy();
        branch.request().assume(test, exists);
        return branch;
    }

    private Optional<ChainOutcome> step(Step step, ChainState state, int forks) {
        SiteHandler handler = step.handler();
        CaddyDirective directive = handler.directive();
        if (handler.index() != null) {
            state.enter(
                    handler.index()
                            .candidates(
                                    state.request().knownPath(),
                                    state.request().origin().host()),
                    step.depth());
            return Optional.empty();
        }
        try {
            Optional<String> unset = context.missingVariable(directive);
            Optional<PendingMatcher> guard = unset.isPresent() ? Optional.empty() : pendingMatcher(handler, state);
            if (guard.isPresent()) {
                state.changeResponseHeaders(directive, guard.get());
                return Optional.empty();
            }
            Purpose purpose = handler.mayRestrict() ? Purpose.RESTRICTION : Purpose.OTHER;
            if (handler.matcher() != null && !CaddyMatchers.matches(handler.matcher(), state.request(), purpose)) {
                return Optional.empty();
            }
            if (unset.isPresent()) {
                return Optional.of(deny(directive, unset.get() + " is not set. Set it and import again."));
            }
            if (handler.isExclusive()) {
                state.pending()
                        .removeIf(next -> next.depth() == step.depth()
                                && next.handler().kind().equals(handler.kind()));
            }
            return apply(step, state, forks);
        } catch (NoEquivalentException e) {
            if (handler.mayRestrict()) {
                return Optional.of(deny(directive, e.advice()));
            }
            directive.unsupported(e.advice());
            return Optional.empty();
        }
    }

    /** Returns the matcher of a {@code header}, if the branch need not decide it, and no directive uses its results. */
    private Optional<PendingMatcher> pendingMatcher(SiteHandler handler, ChainState state) {
        CaddyDirective matcher = handler.matcher();
        if (matcher == null
                || !handler.kind().equals("header")
                || matcher.tree()
                        .flatMap(each -> each.words().stream())
                        .anyMatch(word -> word.equals("file") || (usesGroups && word.contains("_regexp")))) {
            return Optional.empty();
        }
        return PendingMatcher.of(matcher, state.request());
    }

    /** Runs a handler whose matcher matches, and returns the outcome if it ends the chain. */
    private Optional<ChainOutcome> apply(Step step, ChainState state, int forks) {
        CaddyDirective directive = step.handler().directive();
        Optional<CaddyDirective> templates = state.templates();
        if (templates.isPresent()
                && directive.name().matches("respond|file_server|reverse_proxy|php_fastcgi|metrics")) {
            return Optional.of(withTemplates(directive, templates.get(), state));
        }
        return switch (directive.name()) {
            case "respond" -> Optional.of(ChainOutcome.of(StaticResponses.respond(directive, state)));
            case "redir" -> Optional.of(ChainOutcome.of(StaticResponses.redirect(directive, state)));
            case "abort" -> {
                directive.translated();
                yield Optional.of(ChainOutcome.of(OutputMap.of("drop", true).source(directive.entry())));
            }
            case "error" -> {
                directive.translated();
                yield Optional.of(fail(StaticResponses.errorStatus(directive), state));
            }
            case "try_files" -> PathRewrites.tryFiles(directive, state).map(status -> fail(status, state));
            case "file_server" -> fileServer(directive, state);
            case "reverse_proxy" -> Optional.of(reverseProxy(step, state, forks));
            case "php_fastcgi" ->
                new PhpFastcgi(directive, state, context, this::routesLikeDirectory)
                        .translate()
                        .map(end -> guarded(end, state));
            case "basic_auth", "basicauth" -> Optional.of(ChainOutcome.of(basicAuth(directive, state, forks)));
            case "forward_auth" -> Optional.of(ChainOutcome.of(forwardAuth(directive, state, forks)));
            case "rate_limit" -> Optional.of(ChainOutcome.of(limited(directive, state, forks)));
            case "metrics" -> {
                directive.translated();
                directive.entry().differs("The metrics have Headgate's names, so adapt your dashboards and alerts.");
                yield Optional.of(ChainOutcome.of(state.route(directive).put("stats", "prometheus")));
            }
            case "acme_server" -> {
                directive.unsupported("Headgate is no ACME server.");
                yield Optional.of(ChainOutcome.of(StaticResponses.notTranslated(directive)));
            }
            default -> {
                prepare(step, state);
                yield Optional.empty();
            }
        };
    }

    /** Only a fixed body is known at import time. */
    private static ChainOutcome withTemplates(CaddyDirective directive, CaddyDirective templates, ChainState state) {
        if (!directive.name().equals("respond") || !directive.children().isEmpty()) {
            return deny(templates, TEMPLATES_ADVICE);
        }
        List<String> args = directive.args().stream()
                .flatMap(arg -> GoTemplates.asPlaceholders(arg).stream())
                .toList();
        if (args.size() < directive.args().size()) {
            return deny(templates, TEMPLATES_ADVICE);
        }
        OutputMap route =
                StaticResponses.respond(new CaddyDirective("respond", args, List.of(), directive.entry()), state);
        Object type = route.map("respond").get("content-type");
        boolean isTemplate = type == null || type.toString().matches("text/(html|plain|markdown).*");
        return ChainOutcome.of(isTemplate ? route : StaticResponses.respond(directive, state));
    }

    private ChainOutcome reverseProxy(Step step, ChainState state, int forks) {
        List<ResponseHandler> replacing =
                state.request().errorStatus() == 0 ? ResponseHandler.of(step.handler()) : List.of();
        CaddyDirective directive =
                ResponseHandler.without(replacing, step.handler().directive());
        if (replacing.isEmpty()) {
            return guarded(ReverseProxy.translate(directive, state, context), state);
        }
        ChainOutcome outcome = guarded(ReverseProxy.translate(directive, state.copy(), context), state);
        for (ResponseHandler each : outcome.body().has("pool") ? replacing : List.<ResponseHandler>of()) {
            Map<OutputMap, List<Object>> statusesByPage = new LinkedHashMap<>();
            for (Object status : each.statuses()) {
                ChainState branch = state.copy();
                if (status instanceof Integer) {
                    branch.request().variables().put("rp.status_code", status.toString());
                }
                branch.enter(each.handler().block(), step.depth() + 1);
                statusesByPage
                        .computeIfAbsent(run(branch, forks + 1).route(), _ -> new ArrayList<>())
                        .add(status);
            }
            statusesByPage.forEach((page, statuses) -> outcome.body()
                    .add(
                            "error-pages",
                            ErrorPageEntry.of(
                                            statuses,
                                            page,
                                            () -> page,
                                            each.handler().directive().entry()::differs)
                                    .put("from-endpoints", true)));
        }
        return outcome;
    }

    /** Runs the rest of the chain, and counts the request once before all of it. */
    private OutputMap limited(CaddyDirective directive, ChainState state, int forks) {
        Set<Object> limits = new LinkedHashSet<>(RateLimitDirective.limits(directive, state, context));
        OutputMap route = run(state, forks + 1).route().copy();
        if (route.get("limits") instanceof List<?> later) {
            limits.addAll(later);
        }
        return limits.isEmpty() || route.has("drop") ? route : route.put("limits", limits);
    }

    private OutputMap basicAuth(CaddyDirective directive, ChainState state, int forks) {
        String authenticator = CaddyAuthentication.basic(directive, state, context);
        if (!errorHandlers.isEmpty()) {
            directive.entry().differs("handle_errors does not apply to its 401.");
        }
        return behind(authenticator, state, forks);
    }

    private OutputMap forwardAuth(CaddyDirective directive, ChainState state, int forks) {
        String authenticator = CaddyAuthentication.forward(directive, state, context);
        Optional<OutputMap> loginPage = CaddyAuthentication.loginPage(directive, state.copy());
        OutputMap next = run(state.copy(), forks + 1).body();
        if (next.has("files") || next.has("cgi")) {
            state.repeatCopiedHeaders();
        }
        OutputMap route = behind(authenticator, state, forks);
        loginPage.filter(_ -> route.has("auth")).ifPresent(page -> route.add("error-pages", page));
        return route;
    }

    /** Runs the rest of the chain, and authenticates before all of it, including its tests of files and its errors. */
    private OutputMap behind(String authenticator, ChainState state, int forks) {
        OutputMap route = run(state, forks + 1).route().copy();
        if (!route.has("drop")) {
            OutputConfig.requireFirst(route, authenticator);
        }
        return route;
    }

    /** Whether a request for an index file of this name passes the same handlers as one for its directory. */
    private boolean routesLikeDirectory(String index) {
        return indexesLikeDirectory.computeIfAbsent(
                index,
                _ -> Stream.concat(handlers.stream(), errorHandlers.stream())
                        .noneMatch(handler -> handler.tellsFromDirectory(index)));
    }

    /** Runs a handler that never responds itself. */
    private void prepare(Step step, ChainState state) {
        SiteHandler handler = step.handler();
        CaddyDirective directive = handler.directive();
        CaddyRequest request = state.request();
        switch (directive.name()) {
            case "handle", "route", "handle_path", "handle_errors", "invoke" -> enter(step, state);
            case "root" -> {
                directive.translated();
                request.variables().put("root", directive.arg(0));
            }
            case "vars" -> {
                directive.translated();
                (directive.args().isEmpty() ? directive.children() : List.of(directive.inner()))
                        .forEach(variable -> request.variables().put(variable.name(), variable.arg(0)));
            }
            case "rewrite" -> {
                directive.translated();
                request.rewrite(directive.arg(0));
                if (directive.arg(0).matches("[^?]*(//|(^|/)\\.\\.?(/|\\?|$)).*")) {
                    directive.entry().differs("An endpoint gets the path without its empty and dot segments.");
                }
            }
            case "uri" -> PathRewrites.uri(directive, request);
            case "header" -> state.changeResponseHeaders(directive, /* guard= */ null);
            case "request_header" -> {
                if (HeaderOperations.isUntranslatableRestriction(directive.inner())) {
                    throw new NoEquivalentException("Headgate edits headers by name, and sets Host only as a whole.");
                }
                HeaderOperations.read(directive.inner(), state.placeholders()).ifPresent(state::changeRequestHeader);
            }
            case "request_body" -> limitBody(directive, state);
            case "encode" -> state.filters().put("compress", EncodeDirective.translate(directive));
            case "log_skip", "skip_log" -> {
                directive.translated();
                if (logs != null) {
                    state.filters().put(SiteLogs.KEY, "off");
                }
            }
            case "log_name", "log_append" -> {
                if (logs == null) {
                    directive.unnecessary("The site has no access log.");
                } else if (directive.name().equals("log_append")) {
                    SiteLogs.append(directive, state);
                } else {
                    directive.unsupported("Give the route its own access-log.");
                }
            }
            case "push" -> directive.unnecessary("Browsers no longer accept HTTP/2 server push.");
            case "tracing" ->
                TracingDirective.apply(directive, state, context.output().tracing());
            case "map" -> {
                directive.translated();
                request.addMap(
                        directive,
                        /* isRunTime= */ Collections.disjoint(
                                directive.shifted().args(), fixedPlaceholders));
            }
            case "templates" -> {
                if (!directive.children().isEmpty()) {
                    throw new NoEquivalentException(TEMPLATES_ADVICE);
                }
                directive.translated();
                state.useTemplates(directive);
            }
            case "cache" -> directive.unsupported(CACHE_ADVICE);
            default ->
                throw new NoEquivalentException("Headgate has no equivalent of " + directive.name()
                        + ". If it does not restrict access, remove it and import again.");
        }
    }

    private void enter(Step step, ChainState state) {
        SiteHandler handler = step.handler();
        CaddyDirective directive = handler.directive();
        directive.entry().translated();
        List<SiteHandler> block = handler.block();
        switch (directive.name()) {
            case "invoke" -> block = context.namedRoute(directive);
            case "handle_path" -> {
                if (handler.matcher() == null || !handler.matcher().name().equals("@")) {
                    throw directive.invalid("the first argument must be a path");
                }
                PathRewrites.stripPrefix(handler.matcher().arg(1).replaceFirst("/?\\*$", ""), state.request());
            }
            case "handle_errors" -> {
                String status = String.valueOf(state.request().errorStatus());
                if (step.depth() > 0) {
                    throw directive.invalid("it must be directly within a site");
                }
                if (!directive.args().isEmpty()
                        && !directive.args().contains(status)
                        && !directive.args().contains(status.charAt(0) + "xx")) {
                    block = List.of();
                }
            }
            default -> {}
        }
        state.enter(block, step.depth() + 1);
    }

    private static void limitBody(CaddyDirective directive, ChainState state) {
        directive.translated();
        if (!directive.args().isEmpty()) {
            directive.unnecessary("Caddy ignores these arguments. A limit needs a block with max_size.");
        }
        for (CaddyDirective option : directive.children()) {
            if (!option.name().equals("max_size")) {
                option.unsupported("Headgate only limits the size. The listener's timeouts.body limits pauses.");
            } else if (CaddyValues.size(option) > 0 && CaddyValues.size(option) <= MAX_BODY_BYTES) {
                long size = CaddyValues.size(option);
                if (size > MAX_PLAIN_BYTES && size % KIB != 0) {
                    option.entry().differs("The limit is rounded down to whole KiB.");
                    size -= size % KIB;
                }
                state.filters().put("max-body", Units.size(size));
            }
        }
    }

    private Optional<ChainOutcome> fileServer(CaddyDirective directive, ChainState state) {
        try {
            var server = new FileServerDirective(directive, state, context);
            if (server.hides()) {
                return server.passesThrough() ? Optional.empty() : Optional.of(fail(404, state));
            }
            FileMatcher file = server.file();
            if (server.passesThrough() && !state.request().exists(file)) {
                file = new FileMatcher(file.root(), file.path().plus("/"));
                if (file.path().isLiteral() || !state.request().exists(file)) {
                    return Optional.empty();
                }
            }
            OutputMap route = server.route();
            Optional<Integer> replaced = server.status();
            if (replaced.isPresent()) {
                Optional<OutputMap> redirect = server.slashRedirect();
                if (redirect.isPresent()) {
                    return Optional.of(ChainOutcome.of(redirect.get()));
                }
                OutputMap page =
                        ChainOutcome.target(ChainOutcome.needing(file, route).route());
                return Optional.of(ChainOutcome.of(StaticResponses.empty(new OutputMap(), replaced.get())
                        .add(
                                "error-pages",
                                OutputMap.of("status", replaced.get()).put("internal-redirect", page))));
            }
            if (!errorHandlers.isEmpty()) {
                List.of(404, 405).forEach(status -> addErrorPage(route, status, state));
            }
            return Optional.of(ChainOutcome.needing(file, route));
        } catch (NoEquivalentException e) {
            return Optional.of(deny(directive, e.advice()));
        }
    }

    /**
     * Adds Caddy's responses to a failed connection, to a pool without a healthy endpoint, and to a body that is too
     * large. None has the deferred headers.
     */
    private ChainOutcome guarded(ChainOutcome outcome, ChainState state) {
        OutputMap route = outcome.body();
        if (route.has("pool")) {
            addErrorPage(route, 502, state);
            if (context.hasHealthChecks(String.valueOf(route.get("pool")))) {
                addErrorPage(route, 503, state);
            }
            if (route.has("max-body")) {
                addErrorPage(route, 413, state);
            }
        }
        return outcome;
    }

    private void addErrorPage(OutputMap route, int caddyStatus, ChainState state) {
        if (state.request().errorStatus() != 0) {
            return;
        }
        OutputMap page = errorRoute(caddyStatus, state);
        boolean hasSameHeaders =
                route.map("headers").map("response").equals(page.map("headers").map("response"))
                        && Objects.equals(
                                route.map("headers").get("rules"),
                                page.map("headers").get("rules"));
        if (hasSameHeaders && page.equals(bareError(caddyStatus, state))) {
            return;
        }
        route.add(
                "error-pages",
                page.has("files")
                        ? OutputMap.of("status", List.of(caddyStatus))
                                .put("internal-redirect", ChainOutcome.target(page))
                                .put("as", caddyStatus)
                        : ErrorPageEntry.of(
                                List.of(caddyStatus),
                                page,
                                () -> page,
                                difference -> errorHandlers.forEach(
                                        handler -> handler.directive().entry().differs(difference))));
    }

    private ChainOutcome fail(int status, ChainState state) {
        OutputMap page = errorRoute(status, state);
        if (!page.has("files")) {
            return ChainOutcome.of(page);
        }
        return ChainOutcome.of(bareError(status, state)
                .add(
                        "error-pages",
                        OutputMap.of("status", status).put("internal-redirect", ChainOutcome.target(page))));
    }

    private OutputMap bareError(int status, ChainState state) {
        return StaticResponses.empty(state.failed(status).route(), status);
    }

    private OutputMap errorRoute(int status, ChainState state) {
        ChainState failed = state.failed(status);
        failed.enter(state.request().errorStatus() == 0 ? errorHandlers : List.of(), 0);
        return run(failed, 0).route();
    }

    private static ChainOutcome deny(CaddyDirective directive, String advice) {
        directive.translated();
        return ChainOutcome.of(OutputConfig.deny(new OutputMap(), directive.entry(), advice));
    }
}
