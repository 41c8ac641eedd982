package io.headgate.importer.nginx;

import io.headgate.importer.match.ConditionalRoute;
import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.RequestCondition.MethodIn;
import io.headgate.importer.nginx.LocationOrder.Selector;
import io.headgate.importer.nginx.syntax.AuthLocations;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.AcceptedValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.Units;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.proxy.template.Template;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates a location that passes requests to endpoints, with the directives of its module. */
final class ProxyPass {
    private static final Pattern URL = Pattern.compile("(?is)(?:(https?|grpcs?|s?uwsgi)://)?(unix:[^:]+|[^/?]+):?(.*)");
    private static final Pattern NOT_IN_URL = Pattern.compile("[^!-~]+");
    private static final Duration TUNNEL_TIMEOUT = Duration.ofHours(1);
    private static final long MAX_AUTH_SECONDS = 300;
    private static final long MAX_BUFFERED_BYTES = 1L << 30;
    private static final int MAX_RETRIES = 5;

    /** Each value of a variable in the destination takes a route and a pool. */
    private static final int MAX_DESTINATIONS = 4;

    /** The shares of {@code split_clients} are hundredths of a percent. */
    private static final long SPLIT_TOTAL = 10_000;

    /**
     * The argument of a {@code *_pass} directive.
     *
     * @param destination an upstream, an address or a Unix socket
     * @param uri empty if there is none
     */
    private record Url(String scheme, String destination, ValueTemplate uri) {
        boolean isTls() {
            return scheme.endsWith("s") || scheme.equals("suwsgi");
        }

        /** Returns the value of {@code $proxy_host}. */
        String host() {
            return destination.startsWith("unix:")
                    ? "localhost"
                    : destination.replaceFirst(isTls() ? ":443$" : ":80$", "");
        }

        /** Returns the value of {@code $proxy_port}. */
        String port() {
            if (destination.startsWith("unix:")) {
                return "";
            }
            return destination.matches(".*:[0-9]+") ? destination.replaceFirst(".*:", "") : isTls() ? "443" : "80";
        }
    }

    private final SymbolicRequest request;
    private final NginxScope scope;
    private final NginxDirective pass;
    private final String module;
    private final OutputMap route = new OutputMap();

    ProxyPass(SymbolicRequest request, NginxDirective pass) {
        this.request = request;
        this.pass = pass;
        scope = request.scope;
        module = module(pass);
    }

    /** Returns the prefix of the module's directives, such as {@code proxy}. */
    static String module(NginxDirective pass) {
        return pass.name().substring(0, pass.name().indexOf('_'));
    }

    OutputMap route() {
        NginxDirective tryFiles = StaticContent.tryFiles(scope).orElse(null);
        if (tryFiles == null || module.equals("fastcgi")) {
            return forwarding();
        }
        List<String> names =
                tryFiles.args().subList(0, Math.max(1, tryFiles.args().size() - 1));
        if (names.stream().allMatch(name -> name.matches("\\$uri/?"))) {
            return OutputMap.of(
                    "files", new StaticContent(request).test(tryFiles).put("found", found()));
        }
        // nginx forwards the name that it finds, so each name needs a test and a route of its own.
        Object next = StaticContent.fallback(request, tryFiles);
        OutputMap test = new OutputMap();
        for (String name : names.reversed()) {
            if (!name.matches("[/$].*")) {
                tryFiles.entry().differs("Headgate does not test " + name + ", which is not below the root.");
                continue;
            }
            if (!test.isEmpty()) {
                next = OutputMap.of("route", request.server.routes.name("missing", request.route(test)));
            }
            DocumentRoot root = DocumentRoot.of(request);
            DocumentRoot.RootedPath file = root.split(root.tried(tryFiles, name));
            ValueTemplate path = request.bindPath(tryFiles, file.path());
            SymbolicRequest found = request.copy(request.branches);
            found.uri = request.expand(tryFiles, name.replaceFirst("/$", ""));
            OutputMap files = OutputMap.of("root", file.root())
                    .add(
                            "try",
                            path.toString().matches("(?s)(/|\\$\\{path}).*")
                                    ? path
                                    : ValueTemplate.literal("/").plus(path))
                    .put("found", new ProxyPass(found, pass).found())
                    .put("fallback", next);
            test = OutputMap.of("files", files);
        }
        if (test.isEmpty()) {
            throw new UntranslatableException(tryFiles, "Start each name with a slash.");
        }
        return test;
    }

    /** Returns the target for a request whose file {@code try_files} has found. */
    private OutputMap found() {
        request.server.translation.limits.addTo(forwarding(), request);
        return OutputMap.of(
                "route", request.server.routes.name("found", request.route(new ResponseFilters(request).addTo(route))));
    }

    /** Returns the settings of a forward authenticator that sends the same subrequest as {@code auth_request}. */
    OutputMap authService() {
        scope.use("proxy_pass_request_body");
        if (!scope.value("proxy_set_body", "").isEmpty()
                || !scope.value("proxy_method", "GET").equals("GET")) {
            throw new UntranslatableException(pass, "Headgate asks an auth service with GET, and without a body.");
        }
        scope.use("proxy_cache")
                .filter(cache -> !cache.arg(0).equals("off"))
                .ifPresent(cache -> cache.entry().differs("The responses of an auth service are not cached."));
        Url url = url();
        OutputMap forward = OutputMap.of("pool", pool(url).name());
        rewrite(url);
        addRequestHeaders(url);
        if (scope.all("proxy_set_header").stream().anyMatch(it -> it.entry().isUntranslated())) {
            throw new UntranslatableException(pass, "The auth service may depend on a header that is not translated.");
        }
        OutputMap rewrite = route.map("rewrite");
        Object query = rewrite.get("query");
        if (!(rewrite.get("path") instanceof String path) || query == null) {
            throw new UntranslatableException(pass, "Give the auth service a fixed path.");
        }
        forward.put(
                "path",
                query instanceof OutputMap variable
                        ? OutputMap.of("template", ValueTemplate.literal(path) + "?" + variable.get("template"))
                        : query.equals("") ? path : path + "?" + query);
        Optional.ofNullable(rewrite.get("host")).ifPresent(host -> forward.put("host", host));
        forward.put("responses", "status")
                .map("request-headers")
                .putAll(route.map("headers").map("request"));
        long seconds = scope.use("proxy_read_timeout")
                .map(timeout -> NginxValues.time(timeout).toSeconds())
                .orElse(60L);
        return forward.put("timeout", Duration.ofSeconds(Math.clamp(seconds, 1, MAX_AUTH_SECONDS)));
    }

    private void addRequestHeaders(Url url) {
        request.variables.put("proxy_host", ValueTemplate.literal(url.host()));
        request.variables.put("proxy_port", ValueTemplate.literal(url.port()));
        new ProxyHeaders(request, module, route).addRequestHeaders(url.host());
        if (route.map("rewrite").get("host") instanceof String host
                && !AcceptedValues.accepts(Template.Kind.HOST, ValueTemplate.literal(host))) {
            route.map("rewrite").remove("host");
            pass.entry().differs(host + " is not a valid Host header, so Headgate sends the client's.");
        }
    }

    private OutputMap forwarding() {
        replacedRequests();
        OutputMap split = split();
        if (pass.use().arg(0).contains("$")
                && request.expand(pass, pass.arg(0)).toString().matches("(?is)(https?://([:/].*)?)?(\\$\\{uri})?")) {
            // A map has no destination for the request.
            return route.putAll(LocationTranslator.respond(500));
        }
        Url url = url();
        if (request.server.translation.pools.isDown(url.destination())) {
            return route.putAll(LocationTranslator.respond(502));
        }
        NginxPools.Pool pool = pool(url);
        route.put("pool", pool.name());
        if (scope.isOn(module + "_ssl_verify")) {
            NginxAccess.denyUnlessOff(request, module + "_ssl_crl", "Headgate does not check endpoints against a CRL.");
        }
        if (!split.isEmpty()) {
            // HostRoutes removes the pool, by which the other steps recognize a route that forwards.
            route.put("split", split);
        }
        if (module.equals("fastcgi")) {
            route.put("cgi", new CgiPass(request, pass).fastCgi(pool.isLocal()));
        } else {
            if (request.ifMissing != null) {
                request.ifMissing.test().entry().unsupported("Routes that forward to a pool do not test for the file.");
            }
            rewrite(url);
            if (module.equals("uwsgi")) {
                OutputMap cgi = new CgiPass(request, pass).uwsgi();
                if (!cgi.isEmpty()) {
                    route.put("cgi", cgi);
                }
            } else {
                addRequestHeaders(url);
            }
        }
        var headers = new ProxyHeaders(request, module, route);
        headers.addInputHeaders();
        headers.addResponseHeaders();
        if (module.equals("proxy")) {
            headers.addLocations(defaultLocation(url));
            headers.addCookies();
        }
        StaticContent.charset(request).ifPresent(charset -> route.put("charset", charset));
        new RouteCache(request, module).addTo(route);
        buffering();
        timeouts();
        retries(pool);
        scope.all("mirror").forEach(mirror -> ResponseFilters.attempt(() -> mirror(mirror)));
        return route;
    }

    /**
     * Returns the weights of the pools if {@code split_clients} selects the destination, and gives its variable the
     * value of the largest share.
     */
    private OutputMap split() {
        var weights = new OutputMap();
        NginxTranslation translation = request.server.translation;
        String variable = NginxVariables.names(pass.arg(0))
                .filter(name -> translation.split(name).isPresent() && !request.variables.containsKey(name))
                .findFirst()
                .orElse(null);
        if (variable == null) {
            return weights;
        }
        NginxDirective split = translation.split(variable).orElseThrow();
        Set<ValueTemplate> uris = new HashSet<>();
        long rest = SPLIT_TOTAL;
        long largest = 0;
        for (NginxDirective row : split.children()) {
            if (!row.name().matches("\\*|[0-9]{1,3}(\\.[0-9]{1,2})?%")) {
                throw split.invalid(row.name() + " (expected: a percentage or *)");
            }
            long share = row.name().equals("*")
                    ? rest
                    : Math.min(rest, Math.round(Double.parseDouble(row.name().replace("%", "")) * 100));
            rest -= share;
            SymbolicRequest chosen = request.copy(request.branches);
            chosen.variables.put(variable, ValueTemplate.literal(row.arg(0)));
            Url url = new ProxyPass(chosen, pass).url();
            uris.add(url.uri());
            String pool = pool(url).name();
            weights.put(pool, share + (weights.get(pool) instanceof Long earlier ? earlier : 0));
            if (share > largest) {
                largest = share;
                request.variables.put(variable, ValueTemplate.literal(row.arg(0)));
            }
        }
        if (rest > 0 || uris.size() != 1) {
            throw new UntranslatableException(split, "Make it select only the upstream, and end it with *.");
        }
        boolean isByClient = NginxVariables.names(split.arg(0))
                .map(name -> name.replaceFirst("^binary_", ""))
                .toList()
                .equals(List.of("remote_addr"));
        if (isByClient) {
            route.map("persistence").put("source", true);
        }
        String selection = isByClient
                ? "A client stays on one pool, but not always on the one that nginx chose."
                : "Headgate selects a pool for each request, whatever its key. Add persistence to the route to keep a"
                        + " client on one pool.";
        split.entry().differs(selection + " In headers, all requests get the value of the largest share.");
        return weights;
    }

    /**
     * Headgate cannot replace a method or a body, and the endpoint must not see the client's in their place. So only
     * those requests are forwarded that need no such change.
     */
    private void replacedRequests() {
        scope.use(module + "_set_body")
                .filter(body -> !body.arg(0).equals("$request_body"))
                .ifPresent(body -> {
                    throw new UntranslatableException(body, "Headgate forwards the client's body.");
                });
        scope.use(module + "_pass_request_headers")
                .filter(flag -> flag.arg(0).equals("off") && !module.equals("proxy"))
                .ifPresent(flag -> {
                    throw new UntranslatableException(flag, "Name the headers in headers.request.remove.");
                });
        scope.use(module + "_method").ifPresent(method -> {
            String name = method.arg(0);
            List<String> unchanged = name.equals("GET") ? List.of("GET", "HEAD") : List.of(name);
            if (!name.equals("$request_method")
                    && !(name.matches("[A-Z]+") && request.branches.holds(new MethodIn(unchanged)))) {
                throw new UntranslatableException(method, "Headgate does not change methods. Other methods get 501.");
            }
        });
        AuthLocations forAuth = request.server.authLocations;
        scope.use(module + "_pass_request_body")
                .filter(flag -> flag.arg(0).equals("off") && !forAuth.getsNoBodies(request.location()))
                .ifPresent(flag -> {
                    String exception = forAuth.contains(request.location())
                            ? " This applies only to the location's own path, not to those that auth_request protects."
                            : "";
                    flag.entry().differs("Headgate rejects a request that has a body with 413." + exception);
                    route.put("max-body", 0);
                });
    }

    private Url url() {
        ValueTemplate text =
                withFixedDestination(request.expand(pass, pass.use().arg(0)));
        PathCaptures.requireKnown(pass, text);
        Matcher parts = URL.matcher(text.text());
        ValueTemplate tail = text.isLiteral() || text.text().isEmpty()
                ? ValueTemplate.EMPTY
                : new ValueTemplate(text.parts().subList(1, text.parts().size()));
        if (!parts.matches()
                || (parts.group(3).isEmpty()
                        && !text.isLiteral()
                        && parts.group(2).matches(".*[:.-]"))
                || (parts.group(1) == null && module.equals("proxy"))
                || (parts.group(3).isEmpty() && mayExtendHost(tail))) {
            throw new UntranslatableException(pass, "A pool has fixed endpoints. Write a route for each destination.");
        }
        String scheme = Objects.requireNonNullElse(parts.group(1), module).toLowerCase(Locale.ROOT);
        return new Url(
                scheme, parts.group(2), ValueTemplate.literal(parts.group(3)).plus(tail));
    }

    /** Branches by the scheme, port or host in a destination, where the server has only a few of them. */
    private ValueTemplate withFixedDestination(ValueTemplate url) {
        ValueTemplate fixed = ValueTemplate.EMPTY;
        for (ValueTemplate.Part part : url.parts()) {
            var value = new ValueTemplate(List.of(part));
            boolean isInDestination = fixed.isLiteral() && fixed.text().matches("(\\w+://)?[^/?]*");
            List<String> texts = !isInDestination
                    ? List.of()
                    : switch (TextConditions.variable(value)) {
                        case "scheme" -> List.of("https", "http");
                        case "port" ->
                            request.server.ports().stream().map(String::valueOf).toList();
                        case "host" -> request.server.hasOnlyExactNames() ? request.server.hostNames : List.of();
                        default -> List.of();
                    };
            fixed = texts.isEmpty() || texts.size() > MAX_DESTINATIONS
                    ? fixed.plus(value)
                    : fixed.plus(oneOf(value, texts));
        }
        return fixed;
    }

    private String oneOf(ValueTemplate value, List<String> texts) {
        for (String text : texts.subList(0, texts.size() - 1)) {
            if (new IfConditions(request, pass).isEqual(value, text)) {
                return text;
            }
        }
        return texts.getLast();
    }

    /** Whether what follows the fixed start of a URL may be more of its host, and not its path. */
    private boolean mayExtendHost(ValueTemplate tail) {
        var first = new ValueTemplate(
                tail.parts().subList(0, Math.min(1, tail.parts().size())));
        return request.server.translation.lookups.variables(first).stream()
                .anyMatch(name -> name.matches("(host|authority|header|query\\.|cookie).*"));
    }

    private NginxPools.Pool pool(Url url) {
        NginxPools pools = request.server.translation.pools;
        var settings = new OutputMap();
        if (!module.equals("proxy")
                || scope.find("proxy_http_version")
                        .filter(it -> it.arg(0).equals("2"))
                        .isPresent()) {
            settings.put("protocol", module.equals("grpc") || module.equals("proxy") ? "http2" : module);
        }
        if (url.isTls()) {
            settings.put("tls", pools.tls(scope, module, pass, url.destination(), request.variables));
        }
        int defaultPort = module.equals("proxy") || module.equals("grpc") ? (url.isTls() ? 443 : 80) : 0;
        settings.putAll(pools.settings(scope, module));
        // nginx's read timeout, which the route has as per-try-timeout, also bounds each pause within a body.
        settings.map("timeouts").put("read", "per-try");
        settings.put("error-statuses", "nginx");
        return pools.pool(pass, url.destination(), defaultPort, settings);
    }

    /**
     * A URI with variables replaces the whole target. One without replaces the location's prefix, unless a rewrite has
     * changed the path.
     */
    private void rewrite(Url url) {
        ValueTemplate path = request.uri;
        ValueTemplate query = request.args;
        boolean hasUri = !url.uri().equals(ValueTemplate.EMPTY);
        if (hasUri && pass.arg(0).contains("$")) {
            Lookups lookups = request.server.translation.lookups;
            if (lookups.variables(url.uri()).stream().anyMatch(name -> name.matches("path|#.*"))) {
                pass.entry().differs("Headgate keeps the percent-encoding of the path, which nginx decodes here.");
            }
            RequestTarget target = RequestTarget.of(url.uri());
            if (target.query() == null && lookups.variables(target.path()).contains("uri")) {
                // A capture of $request_uri may include the query.
                target = lookups.split(pass, target.path());
            }
            path = target.path();
            query = target.queryOr(request.uriHasQuery ? request.args : ValueTemplate.EMPTY);
        } else if (hasUri && !request.isRewrittenInPlace) {
            RequestTarget target = RequestTarget.of(
                    url.uri().plus(request.after(pass, prefix(), path).orElse(path)));
            path = target.path();
            query = target.query() == null ? query : target.query().plus(RequestTarget.withMark(query));
        }
        ValueTemplate bound = RouteValues.require(pass, Template.Kind.PATH, request.bindPath(pass, path));
        if (bound.parts().size() == 2 && bound.text().startsWith("/") && bound.uses("rest")) {
            route.map("rewrite").put("prefix", bound.text());
            if (bound.text().equals("/") && hasUri && !pass.arg(0).contains("$") && !prefix().endsWith("/")) {
                pass.entry().differs("nginx forwards " + prefix() + "/x as //x, and Headgate as /x.");
            }
        } else if (!bound.equals(SymbolicRequest.PATH)) {
            route.map("rewrite").put("path", bound);
        }
        if (!query.equals(SymbolicRequest.QUERY)) {
            route.map("rewrite")
                    .put("query", RouteValues.require(pass, Template.Kind.QUERY, request.bind(pass, query)));
        }
    }

    private String prefix() {
        NginxDirective location = request.location().block();
        Selector selector = Selector.of(location);
        if (selector.isRegex() || selector.modifier().equals("@")) {
            throw pass.invalid("a URI is not allowed in a named location or one with a regular expression");
        }
        return selector.text();
    }

    /** Returns what {@code proxy_redirect default} stands for. */
    private Optional<OutputMap> defaultLocation(Url url) {
        if (pass.arg(0).contains("$") || url.destination().startsWith("unix:")) {
            return Optional.empty();
        }
        boolean hasUri = !url.uri().equals(ValueTemplate.EMPTY);
        // The endpoint gets the path encoded, and so repeats it in that form.
        String from = NOT_IN_URL.matcher(pass.arg(0)).replaceAll(text -> ConditionalRoute.encoded(text.group()));
        return Optional.of(OutputMap.of("from", hasUri ? from : from + "/")
                .put("to", hasUri ? ConditionalRoute.encoded(prefix()) : "/"));
    }

    /** nginx buffers both directions by default, except for gRPC. */
    private void buffering() {
        if (module.equals("grpc")) {
            return;
        }
        boolean requests = scope.value(module + "_request_buffering", "on").equalsIgnoreCase("on");
        boolean responses = scope.value(module + "_buffering", "on").equalsIgnoreCase("on");
        if (requests || !module.equals("proxy")) {
            reportBufferLimit();
        }
        if (requests && responses) {
            route.put("buffer", true);
        } else {
            OutputMap buffer = OutputMap.of("request", requests);
            route.put("buffer", responses || !module.equals("proxy") ? buffer.put("response", responses) : buffer);
        }
    }

    private void reportBufferLimit() {
        String advice = module.equals("proxy") ? " To stream it, remove buffer.request from the route." : "";
        Objects.requireNonNullElse(request.bodyLimitScope, scope)
                .find("client_max_body_size")
                .ifPresent(limit -> {
                    long bytes = NginxValues.bytes(limit, limit.arg(0));
                    if (bytes == 0 || bytes > MAX_BUFFERED_BYTES) {
                        limit.entry()
                                .differs("A body without Content-Length is buffered, and gets 413 beyond 1 GiB."
                                        + advice);
                    }
                });
    }

    private void timeouts() {
        scope.use(module + "_read_timeout").ifPresent(directive -> {
            Duration timeout = NginxValues.time(directive);

            if (timeout.toSeconds() != 60) {
                route.put("per-try-timeout", NginxListeners.atLeastASecond(timeout));
            }
            if (module.equals("proxy") && timeout.compareTo(TUNNEL_TIMEOUT) > 0) {
                route.put("tunnel-timeout", Units.timeout(timeout));
            }
        });
    }

    /** nginx tries every server of an upstream, unless the number of tries is limited. */
    private void retries(NginxPools.Pool pool) {
        List<String> cases =
                scope.use(module + "_next_upstream").map(NginxDirective::args).orElse(List.of("error"));
        int tries = scope.use(module + "_next_upstream_tries")
                .map(it -> NginxValues.number(it, it.arg(0)))
                .orElse(0);
        int attempts = Math.min(MAX_RETRIES, (tries == 0 ? pool.endpoints() : Math.min(tries, pool.endpoints())) - 1);
        if (cases.contains("off") || tries == 1) {
            route.put("retries", 0);
            return;
        }
        if (pool.endpoints() == 1) {
            return;
        }
        OutputMap retries = OutputMap.of("attempts", attempts);
        List<Object> on = new ArrayList<>();
        if (cases.contains("error") || cases.contains("timeout")) {
            on.addAll(List.of("connect-failure", "reset"));
        }
        int failures = on.size();
        Stream.of(502, 503, 504)
                .filter(status -> cases.contains("http_" + status))
                .forEach(on::add);
        if (cases.stream().anyMatch(each -> each.matches("http_(500|4..)"))) {
            scope.find(module + "_next_upstream")
                    .orElseThrow()
                    .entry()
                    .differs("Headgate retries only 502, 503 and 504.");
        }
        if (on.size() > failures) {
            retries.put("on", on);
        }
        if (cases.contains("non_idempotent")) {
            retries.put("methods", List.of("GET", "HEAD", "OPTIONS", "PUT", "DELETE", "POST", "PATCH"));
        }
        if (retries.entries().size() > 1 || attempts != 1) {
            route.put("retries", retries.entries().size() > 1 ? retries : (Object) attempts);
        }
    }

    /** Whether nginx keeps the body or a header of the forwarded request from the mirror. */
    private boolean withholdsFromMirror(NginxScope target) {
        return scope.value("mirror_request_body", "on").equals("off")
                || target.value("proxy_pass_request_body", "on").equals("off")
                || target.value("proxy_pass_request_headers", "on").equals("off")
                || target.all("proxy_set_header").stream()
                        .filter(header -> !scope.all("proxy_set_header").contains(header))
                        .anyMatch(header -> header.arg(0).matches("(?i)authorization|cookie")
                                || (header.arg(1).isEmpty() && !header.arg(0).equalsIgnoreCase("connection")));
    }

    private void mirror(NginxDirective mirror) {
        if (mirror.use().arg(0).equals("off")) {
            return;
        }
        var unsupported =
                new UntranslatableException(mirror, "Headgate sends one unchanged copy of a request to a pool.");
        SymbolicRequest copy = request.copy(request.branches);
        copy.scope = request.server
                .locations
                .find(new KnownText(mirror.arg(0), true))
                .orElseThrow(() -> unsupported)
                .scope();
        var target = new ProxyPass(copy, LocationTranslator.pass(copy.scope).orElseThrow(() -> unsupported));
        Url url = target.url();
        if (route.has("mirror")
                || withholdsFromMirror(copy.scope)
                || !url.uri().equals(ValueTemplate.variable("uri"))) {
            throw unsupported;
        }
        route.put("mirror", target.pool(url).name());
        if (!copy.scope.all("proxy_set_header").equals(scope.all("proxy_set_header"))
                || route.map("rewrite").get("host") instanceof String) {
            mirror.entry().differs("The copy has the same headers as the forwarded request, including Host.");
        }
    }
}
