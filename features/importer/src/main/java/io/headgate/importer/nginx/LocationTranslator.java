package io.headgate.importer.nginx;

import io.headgate.importer.header.HeaderText;
import io.headgate.importer.match.ConditionalRoute;
import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.match.RequestCondition.MethodIn;
import io.headgate.importer.nginx.LocationOrder.Candidate;
import io.headgate.importer.nginx.LocationOrder.Selector;
import io.headgate.importer.nginx.catalog.DirectiveCatalog;
import io.headgate.importer.nginx.module.EchoBody;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.AcceptedValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.proxy.template.Template;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Takes one request from the choice of its location to the response, and returns the body of its route. */
final class LocationTranslator {
    private static final List<String> PASSES = List.of("proxy_pass", "grpc_pass", "fastcgi_pass", "uwsgi_pass");

    /** Directives that generate the response in a way that Headgate cannot. */
    private static final Pattern OTHER_HANDLERS = Pattern.compile(
            "scgi_pass|memcached_pass|content_by_lua.*|js_content|perl|echo_(?!flush).*|api|upstream_conf|hls|f4f");

    private static final Pattern PURGE = Pattern.compile("\\w+_cache_purge");

    /** A URL whose host, or the first label of it, is missing because a variable is empty. */
    private static final Pattern WITHOUT_HOST = Pattern.compile(
            "(?s)(https?|\\$\\{scheme})://(www\\.|\\.[\\w.-]+)?(:\\d+|:\\$\\{port})?((/|\\$\\{(uri|path)}).*)?");

    private static final String EMPTY_IMAGE = "<svg xmlns='http://www.w3.org/2000/svg' width='1' height='1'/>";

    private final SymbolicRequest request;
    private final ServerTranslator server;

    LocationTranslator(SymbolicRequest request) {
        this.request = request;
        server = request.server;
    }

    /** Returns a block's own directive that passes requests to endpoints. */
    static Optional<NginxDirective> pass(NginxScope block) {
        return PASSES.stream().flatMap(name -> block.own(name).stream()).findFirst();
    }

    /** Translates a request that a script of the server has answered or rewritten. */
    OutputMap afterServerScript(RewriteScript.Outcome outcome) {
        return guarded(() -> after(outcome));
    }

    /** Translates a request from a step of the script of its scope. */
    OutputMap fromStep(int step) {
        return guarded(() -> script(step));
    }

    /** Translates a request whose own path has selected a location. */
    OutputMap matched(Candidate candidate) {
        request.scope = candidate.scope();
        var route = new OutputMap();
        request.scope.use("internal").ifPresent(internal -> {
            route.put("internal", true);
            if (!request.scope.addedHeaders().isEmpty()
                    || !request.scope.all("error_page").isEmpty()) {
                internal.entry().differs("A client that requests the path gets a 404 without headers or error pages.");
            }
        });
        return route.putAll(guarded(() -> located(candidate)));
    }

    /** Turns what cannot be translated into a 501 response, so that no other route gets the request. */
    private OutputMap guarded(Supplier<OutputMap> translation) {
        OutputMap route;
        try {
            route = translation.get();
        } catch (UntranslatableException e) {
            e.report();
            request.capturing = null;
            route = respond(501)
                    .comment("NOT TRANSLATED because of " + e.directive().entry());
        }
        NginxAccess.enforce(request, route);
        return route;
    }

    private OutputMap located(Candidate candidate) {
        NginxDirective block = candidate.scope().block();
        request.trail.add(block.use());
        request.isLocated = true;
        if (!block.name().equals("location")) {
            return content();
        }
        Selector selector = Selector.of(block);
        switch (candidate.role()) {
            case UNMATCHABLE -> {
                request.denial = new SymbolicRequest.Denial(
                        block, NginxTranslation.unmatchable(block).advice());
                return respond(403);
            }
            case SLASH_REDIRECT -> {
                server.translation.access.beforeRewrite(request);
                ValueTemplate location = ValueTemplate.literal(ConditionalRoute.encoded(selector.text()));
                return returned(new RewriteScript.Outcome.Return(
                        block, 301, location.plus(RequestTarget.withMark(request.args))));
            }
            case HANDLER -> {}
        }
        for (NginxScope outer : candidate.scope().chain().reversed()) {
            if (outer.block().name().equals("location")) {
                Selector.of(outer.block().use())
                        .regex()
                        .filter(regex -> regex.whole().groups() > 0)
                        .ifPresent(regex -> request.captureMatch(outer.block(), regex, request.uri));
            }
        }
        return script();
    }

    /** Runs the location's script, unless {@code limit_except} applies: its block has none. */
    private OutputMap script() {
        for (NginxDirective limit : request.scope.own("limit_except")) {
            Set<String> methods = new LinkedHashSet<>();
            limit.use().args().forEach(method -> methods.add(method.toUpperCase(Locale.ROOT)));
            if (methods.contains("GET")) {
                methods.add("HEAD");
            }
            if (!request.branches.holds(new MethodIn(List.copyOf(methods)))) {
                request.trail.add(limit);
                request.scope = request.scope.enter(limit);
                return content();
            }
        }
        return script(0);
    }

    private OutputMap script(int step) {
        server.translation.access.beforeRewrite(request);
        SymbolicRequest before = request.copy(request.branches);
        RewriteScript.Outcome outcome = RewriteScript.run(request, step);
        return outcome instanceof RewriteScript.Outcome.AskForFile question
                ? testFile(question, before, step)
                : after(outcome);
    }

    /** Runs the script again for each result of the test, and returns the route that selects between the two. */
    private OutputMap testFile(RewriteScript.Outcome.AskForFile question, SymbolicRequest before, int step) {
        NginxDirective test = question.directive().use();
        List<ConditionalRoute> found = routes(assuming(before, question.test(), true), it -> it.fromStep(step));
        List<ConditionalRoute> missing = routes(assuming(before, question.test(), false), it -> it.fromStep(step));
        if (found.size() == 1 && found.equals(missing)) {
            request.capturing = found.getFirst().capturing();
            return found.getFirst().body();
        }
        request.trail.add(test);
        OutputMap files = question.test().files(request, test);
        files.put("found", adopt("found", found));
        return OutputMap.of("files", files.put("fallback", adopt("missing", missing)));
    }

    /** Translates what follows an internal redirect, so that its conditions do not multiply the route before it. */
    private static List<ConditionalRoute> routes(SymbolicRequest from, Function<LocationTranslator, OutputMap> rest) {
        return from.branches.explore(List.of(), run -> {
            SymbolicRequest request = from.copy(run);
            return List.of(request.route(rest.apply(new LocationTranslator(request))));
        });
    }

    private static SymbolicRequest assuming(SymbolicRequest before, FileCheck test, boolean result) {
        SymbolicRequest request = before.copy(before.branches);
        request.files.put(test, result);
        request.capturing = null;
        return request;
    }

    private OutputMap after(RewriteScript.Outcome outcome) {
        return switch (outcome) {
            case RewriteScript.Outcome.Proceed() ->
                request.location().block().name().equals("server") ? toLocations(server.scope.block()) : content();
            case RewriteScript.Outcome.Suspend(var test, var scope, var step) -> continueAt(test, scope, step);
            case RewriteScript.Outcome.AskForFile question ->
                throw new IllegalStateException("an open test of a file: " + question);
            case RewriteScript.Outcome.Search(var rewrite) -> search(rewrite);
            case RewriteScript.Outcome.Return result -> returned(result);
        };
    }

    /** Prefers an internal redirect. That must not repeat the server's script, which nginx runs only once. */
    private OutputMap search(NginxDirective rewrite) {
        KnownText path = request.known(request.uri);
        // A plain internal redirect would also lose the variables that the location has set.
        if (server.scriptMightApply(path)
                || request.uri.equals(SymbolicRequest.PATH)
                || server.variables.passesOnVariables(request)) {
            Optional<Candidate> next = server.locations.find(path);
            if (next.isPresent()
                    && !Continuations.isShorterThanCopy(request, next.get().scope())) {
                request.moveTo(next.get().scope(), rewrite);
                request.ifMissing = null;
                return located(next.get());
            }
            return toLocations(rewrite);
        }
        return new ResponseFilters(request)
                .addTo(OutputMap.of("internal-redirect", target(rewrite, request.uri, request.args)));
    }

    private OutputMap toLocations(NginxDirective cause) {
        return continueAt(cause, server.scope, server.scope.block().children().size());
    }

    private OutputMap continueAt(NginxDirective cause, NginxScope scope, int step) {
        Object path = target(cause, request.uri, request.args);
        OutputMap target = path instanceof OutputMap map ? map : OutputMap.of("path", path);
        if (request.uri.equals(SymbolicRequest.PATH)) {
            target.remove("path");
        }
        target.put("mark", server.continuations.mark(request, cause, scope, step));
        return new ResponseFilters(request).addTo(OutputMap.of("internal-redirect", target));
    }

    private OutputMap returned(RewriteScript.Outcome.Return result) {
        NginxDirective directive = result.directive();
        int status = result.status();
        if (status == 444) {
            return new ResponseFilters(request).withBodyLimit(OutputMap.of("drop", true));
        }
        if (status < 200 || status > 599) {
            throw new UntranslatableException(directive, "Headgate responds with statuses from 200 to 599.");
        }
        var filters = new ResponseFilters(request);
        if (RewriteScript.isRedirect(status) && !result.text().equals(ValueTemplate.EMPTY)) {
            if (WITHOUT_HOST.matcher(result.text().toString()).matches()) {
                directive
                        .entry()
                        .differs("Where a variable leaves the URL without a host, as the capture of a server_name does"
                                + " for other names, Headgate responds with 400 in place of a broken redirect.");
                return filters.addTo(respond(400));
            }
            // nginx sends a redirect with a page.
            request.variables.put("sent_http_content_type", ValueTemplate.literal("text/html"));
            ValueTemplate location = request.bind(directive, result.text());
            if (isNotForHttp(result.text()) || needsPlainHeader(result.text()) || isMalformed(location)) {
                OutputMap route = respond(status);
                route.map("headers")
                        .map("success")
                        .map("set")
                        .put("location", RouteValues.require(directive, Template.Kind.HEADER, location));
                return filters.addTo(route);
            }
            return filters.addTo(OutputMap.of("redirect", redirect(directive, status, result.text())));
        }
        OutputMap route = respond(status);
        ValueTemplate body = body(directive, result.text());
        boolean hasType =
                !result.text().equals(ValueTemplate.EMPTY) || (status < 400 && !RewriteScript.isRedirect(status));
        if (!body.equals(ValueTemplate.EMPTY) && status != 204 && status != 304) {
            route.map("respond")
                    .put("body", body)
                    .put("content-type", new StaticContent(request).contentType(directive));
        } else if (hasType) {
            // nginx chooses a type for an empty response too, and evaluates the headers before it drops that of a 204.
            if (server.translation.isRead("$sent_http_content_type")) {
                request.variables.put("sent_http_content_type", new FileTypes(request).ofEmptyBody(directive));
            }
            if (status != 204) {
                route.map("headers")
                        .map("response")
                        .map("set")
                        .put("content-type", new StaticContent(request).contentType(directive));
            }
        }
        return filters.addTo(route);
    }

    /** Whether a location is relative or has another scheme, whatever the client sends. */
    private static boolean isNotForHttp(ValueTemplate location) {
        return location.toString().matches("[!-~]*")
                && (location.text().matches("(?i)(?!https?:)[a-z][a-z0-9+.-]*:.*")
                        || location.toString().matches("([\\w.?][\\w.-]*|\\$\\{host})([/?#].*|\\$\\{(uri|path)}.*)?"));
    }

    /** Whether {@code redirect} rejects a URL, although no client chooses its host. */
    private static boolean needsPlainHeader(ValueTemplate location) {
        return location.toString().matches("(https?|\\$\\{scheme})://\\$\\{(local-address|hostname)}[!-~]*")
                || (location.toString().matches("https?://[\\w.:-]+/[!-~]*") && HeaderText.needsPlainHeader(location));
    }

    /** Whether {@code redirect} rejects the spelling of a URL with a fixed host, or of a path with a fixed start. */
    private static boolean isMalformed(ValueTemplate location) {
        return location.toString().matches("(https?://[\\w.:-]+/|/[\\w.%-])[ -~]*")
                && !AcceptedValues.accepts(Template.Kind.LOCATION, location);
    }

    static OutputMap respond(int status) {
        return OutputMap.of("respond", OutputMap.of("status", status));
    }

    /** Returns the value of {@code redirect}. nginx makes a location that starts with a slash absolute. */
    OutputMap redirect(NginxDirective directive, int status, ValueTemplate target) {
        OutputMap redirect = OutputMap.of("status", status);
        ValueTemplate location = request.bind(directive, target);
        if (location.toString().startsWith("${header.x-forwarded-proto}://")) {
            directive
                    .entry()
                    .differs("Headgate takes the scheme from the header only for trusted-proxies, with"
                            + " x-forwarded-proto in forwarded-headers, and then for $scheme too.");
            location = ValueTemplate.variable("scheme")
                    .plus(new ValueTemplate(
                            location.parts().subList(1, location.parts().size())));
        }
        if (location.toString().matches("(?s)[^/]*//\\$\\{header\\.x-forwarded-host}.*")) {
            directive.entry().differs("Headgate takes the host from the Host header, not from X-Forwarded-Host.");
            location = location.replace(
                    name -> ValueTemplate.variable(name.equals("header.x-forwarded-host") ? "authority" : name));
        }
        if (location.toString().matches("(?s)https:/\\$\\{(host|authority|header\\.host)}.*")) {
            directive.entry().differs("Headgate adds the second slash after https:, which nginx leaves out.");
            location = ValueTemplate.literal("https://")
                    .plus(new ValueTemplate(
                            location.parts().subList(1, location.parts().size())));
        }
        if (location.toString().equals("https://${host}${uri}")) {
            return redirect.put("scheme", "https");
        }
        boolean isPath =
                location.text().startsWith("/") || location.toString().matches("\\$\\{(uri|path|[1-9]|rest)}.*");
        if (isPath && request.scope.value("absolute_redirect", "on").equals("on")) {
            RequestTarget parts = RequestTarget.of(location);
            if (SymbolicRequest.QUERY.equals(parts.query())
                    && location.uses("?query")
                    && AcceptedValues.accepts(Template.Kind.PATH, parts.path())) {
                return redirect.put("path", parts.path());
            }
            ValueTemplate absolute = ValueTemplate.variable("scheme")
                    .plus("://")
                    .plus(ValueTemplate.variable("authority"))
                    .plus(location);
            location = AcceptedValues.accepts(Template.Kind.LOCATION, absolute) ? absolute : location;
        } else if (!isPath && !location.toString().matches("(?s)(https?|\\$\\{scheme})://.+|\\$\\{map\\..*")) {
            throw new UntranslatableException(directive, "Redirect to a path or to an http or https URL.");
        }
        return redirect.put("location", RouteValues.require(directive, Template.Kind.LOCATION, location));
    }

    private OutputMap content() {
        server.translation.access.beforeRewrite(request);
        OutputMap restrictions = server.translation.access.restrictions(request);
        if (NginxAccess.denyAll().equals(restrictions.get("access")) && request.ifMissing == null) {
            return new ResponseFilters(request).addTo(respond(403));
        }
        if (restrictions.has("respond")) {
            return new ResponseFilters(request).addTo(restrictions);
        }
        NginxScope location = request.location();
        location.first(OTHER_HANDLERS)
                .or(() -> request.scope.first(OTHER_HANDLERS))
                .ifPresent(handler -> {
                    throw new UntranslatableException(
                            handler, "Headgate cannot generate this response. Use an endpoint.");
                });
        Optional<NginxDirective> pass = pass(request.scope).or(() -> pass(location));
        location.first(PURGE).filter(_ -> pass.isEmpty()).ifPresent(purge -> {
            throw new UntranslatableException(purge, DirectiveCatalog.PURGE_ADVICE);
        });
        OutputMap route;
        if (!location.own("stub_status").isEmpty()) {
            location.use("stub_status");
            route = OutputMap.of("stats", "nginx");
        } else if (!location.own("vhost_traffic_status_display", "check_status").isEmpty()) {
            route = statusPage(
                    location.own("vhost_traffic_status_display", "check_status").getFirst());
        } else if (!location.own("echo").isEmpty() || !request.scope.own("echo").isEmpty()) {
            route = echo(request.scope.all("echo"), pass.isPresent());
        } else if (!location.own("empty_gif").isEmpty()) {
            route = emptyImage(location.own("empty_gif").getFirst());
        } else {
            route = pass.isEmpty() ? new StaticContent(request).route() : new ProxyPass(request, pass.get()).route();
        }
        server.translation.limits.addTo(route.putAll(restrictions), request);
        return new ResponseFilters(request).addTo(route);
    }

    private OutputMap statusPage(NginxDirective display) {
        boolean isCheck = display.name().equals("check_status");
        String format = isCheck
                ? (display.args().isEmpty() ? "html" : display.arg(0))
                : request.scope.value("vhost_traffic_status_display_format", "json");
        if (!isCheck
                && request.uri.equals(SymbolicRequest.PATH)
                && !format.equals("prometheus")
                && request.search(
                        display, server.translation.regex(display, "/format/prometheus$", false), request.uri)) {
            format = "prometheus";
        }
        if (!format.matches("html|prometheus")) {
            throw new UntranslatableException(
                    display, "Use stats: html or prometheus, or the status of the admin listener.");
        }
        display.entry().differs("The page and the names of the metrics are Headgate's own, and there is no JSON.");
        return OutputMap.of("stats", format);
    }

    private OutputMap echo(List<NginxDirective> echoes, boolean hasPass) {
        NginxDirective first = echoes.getFirst();
        if (hasPass || !request.scope.own("try_files").isEmpty()) {
            throw new UntranslatableException(first, "Give the location one way to respond.");
        }
        OutputMap route = respond(200);
        route.map("respond")
                .put("body", body(first, request.expand(first, EchoBody.of(echoes))))
                .put("content-type", new StaticContent(request).contentType(first));
        return route;
    }

    private ValueTemplate body(NginxDirective directive, ValueTemplate text) {
        try {
            return request.bind(directive, text)
                    .replace(name -> name.equals("path") ? Lookups.DECODED_PATH : ValueTemplate.variable(name));
        } catch (UntranslatableException e) {
            directive.entry().unsupported(e.advice() + " The variables of the body are left out.");
            return text.replace(_ -> ValueTemplate.EMPTY);
        }
    }

    /** A fixed body is text, which a GIF with transparency cannot be. */
    private OutputMap emptyImage(NginxDirective directive) {
        directive.entry().differs("The transparent pixel is an SVG image, and has no Last-Modified.");
        if (!request.branches.holds(new MethodIn(List.of("GET", "HEAD")))) {
            return respond(405);
        }
        OutputMap route = respond(200);
        route.map("respond").put("body", EMPTY_IMAGE).put("content-type", "image/svg+xml");
        return route;
    }

    /** Returns the target of an internal redirect to a path. */
    private Object target(NginxDirective directive, ValueTemplate path, ValueTemplate query) {
        ValueTemplate bound = request.bindPath(directive, path);
        if (!bound.text().isEmpty() && !bound.text().startsWith("/")) {
            directive.entry().differs("The path " + bound.text() + " gets a leading slash, which nginx does not add.");
            bound = ValueTemplate.literal("/").plus(bound);
        }
        RouteValues.require(directive, Template.Kind.PATH, bound);
        if (bound.isLiteral() && query.equals(SymbolicRequest.QUERY)) {
            return bound.text();
        }
        OutputMap target = OutputMap.of("path", bound);
        return query.equals(SymbolicRequest.QUERY)
                ? target
                : target.put(
                        "query", RouteValues.require(directive, Template.Kind.QUERY, request.bind(directive, query)));
    }

    /** Returns the target for the last argument of {@code try_files}, {@code index} or {@code error_page}. */
    Object target(NginxDirective directive, String argument) {
        if (argument.startsWith("@")) {
            return namedTarget(directive, argument);
        }
        RequestTarget uri = RequestTarget.of(directive, request.expand(directive, argument));
        return target(
                directive,
                uri.path(),
                uri.queryOr(directive.name().equals("index") ? request.args : ValueTemplate.EMPTY));
    }

    private Object namedTarget(NginxDirective directive, String name) {
        NginxScope location = server.namedLocation(name).orElse(null);
        SymbolicRequest redirected = redirected(request);
        if (location == null) {
            directive.entry().differs("There is no location " + name + ". As in nginx, such a request gets 500.");
            return adopt(name, redirected, respond(500));
        }
        redirected.isErrorPage |= directive.name().equals("error_page");
        redirected.moveTo(location, directive);
        redirected.trail.add(location.block().use());
        if (directive.name().equals("try_files")) {
            return adopt(name, routes(redirected, it -> it.guarded(it::script)));
        }
        // Only an error page with a route as its target keeps the method and the body.
        var translator = new LocationTranslator(redirected);
        return adopt(name, redirected, translator.guarded(translator::script));
    }

    /** Returns the status or the target for the branch of an {@code if} in which the file is missing. */
    Object target(SymbolicRequest.IfMissing missing) {
        if (missing.outcome() instanceof RewriteScript.Outcome.Return(var _, var status, var _)
                && status >= 400
                && status != 444) {
            return status;
        }
        SymbolicRequest redirected = redirected(missing.branch());
        redirected.trail.add(missing.test());
        var translator = new LocationTranslator(redirected);
        return adopt("missing", redirected, translator.guarded(() -> translator.after(missing.outcome())));
    }

    /** Returns the target that closes the connection, for {@code =444}. */
    Object dropTarget() {
        return adopt("drop", redirected(request), OutputMap.of("drop", true));
    }

    /** Returns the target for a redirect of the client, which {@code error_page} may ask for. */
    Object redirectTarget(NginxDirective errorPage, int status) {
        SymbolicRequest redirected = redirected(request);
        redirected.isErrorPage = true;
        redirected.trail.add(errorPage);
        if (NginxAuthentication.isServicesLocation(request, errorPage.lastArg())) {
            // An error page keeps the Location of the rejection that it replaces.
            return adopt("login-redirect", redirected, new ResponseFilters(redirected).addTo(respond(status)));
        }
        var translator = new LocationTranslator(redirected);
        var result =
                new RewriteScript.Outcome.Return(errorPage, status, request.expand(errorPage, errorPage.lastArg()));
        return adopt("error-redirect", redirected, translator.guarded(() -> translator.returned(result)));
    }

    private SymbolicRequest redirected(SymbolicRequest from) {
        SymbolicRequest redirected = from.copy(request.branches);
        redirected.capturing = null;
        redirected.ifMissing = null;
        redirected.denial = null;
        redirected.trail.clear();

        // nginx checks the length of the body when it has found the first location.
        redirected.bodyLimitScope = Objects.requireNonNullElse(request.bodyLimitScope, request.scope);
        return redirected;
    }

    private Object adopt(String name, SymbolicRequest redirected, OutputMap body) {
        return adopt(name, List.of(redirected.route(body)));
    }

    /** Returns the target for the routes that this one continues in: a mark, a name, or the target that they have. */
    private Object adopt(String name, List<ConditionalRoute> routes) {
        if (routes.size() > 1) {
            return OutputMap.of("mark", server.routes.mark(name, server.onListeners(_ -> true), routes));
        }
        OutputMap body = routes.getFirst().body();
        Object onward = body.get("internal-redirect");
        RequestCondition capturing = routes.getFirst().capturing();
        if (onward != null
                && !body.has("access")
                && !body.has("auth")
                && !body.has("limits")
                && (capturing == null || request.capturing == null || capturing.equals(request.capturing))) {
            if (capturing != null) {
                request.capturing = capturing;
            }
            return onward;
        }
        return OutputMap.of("route", server.routes.name(name, routes.getFirst()));
    }
}
