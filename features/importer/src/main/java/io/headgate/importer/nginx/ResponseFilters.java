package io.headgate.importer.nginx;

import io.headgate.configuration.yaml.ReservedHeaders;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.nginx.DeferredIfs.HeaderCase;
import io.headgate.importer.nginx.module.HeadersMore;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.Units;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates the directives that apply to every response of a block, whatever generates it. */
final class ResponseFilters {
    /** The values of {@code Alt-Svc} that a listener with HTTP/3 sends by itself. 24 hours are the default. */
    private static final Pattern LISTENERS_ALT_SVC = Pattern.compile("h3=\":(443|\\$server_port)\"(; *ma=86400)?");

    private static final Duration MAX_EXPIRY = Duration.ofDays(3_650);

    /** @param module the prefix of its directives */
    private record Encoding(String module, String name, int defaultLevel, int maxLevel) {}

    private static final List<Encoding> ENCODINGS = List.of(
            new Encoding("zstd", "zstd", 1, 19),
            new Encoding("brotli", "br", 6, 11),
            new Encoding("gzip", "gzip", 1, 9));

    private final SymbolicRequest request;
    private final NginxScope scope;

    ResponseFilters(SymbolicRequest request) {
        this.request = request;
        scope = request.scope;
    }

    /** Adds the filters to a route that has its action, and returns it. */
    OutputMap addTo(OutputMap route) {
        if (!route.has("internal-redirect")) {
            addHeaders(route);
            if (route.has("files") && scope.value("etag", "on").equals("off")) {
                ProxyHeaders.remove(route.map("headers").map("response"), "etag");
            }
            HeadersMore.ofResponse(scope).forEach(more -> attempt(() -> moreHeaders(route, more)));
            scope.use("expires").ifPresent(expires -> attempt(() -> expires(route, expires)));
            redirectToIndex(route);
            if (!route.has("redirect")) {
                compress(route);
            }
        }
        withBodyLimit(route);
        boolean hasOwnBody = route.get("respond") instanceof OutputMap respond && respond.has("body");
        if (!hasOwnBody && (!request.isErrorPage || scope.isOn("recursive_error_pages"))) {
            new NginxErrorPages(request, route).add();
        }
        return route;
    }

    /** Runs a step whose failure costs only its own directive. */
    static void attempt(Runnable step) {
        try {
            step.run();
        } catch (UntranslatableException e) {
            e.report();
        }
    }

    static String headerName(NginxDirective directive) {
        String name = directive.arg(0);
        if (name.endsWith(":") && directive.args().size() > 1) {
            directive.entry().differs("Headgate leaves out the colon after the name, which nginx sends twice.");
            name = name.substring(0, name.length() - 1);
        }
        if (!TextRule.TOKEN.accepts(name)) {
            throw new UntranslatableException(directive, "The name is not a valid header name.");
        }
        return name.toLowerCase(Locale.ROOT);
    }

    /** Returns the second argument of a directive as the value of a header, on one line. */
    static ValueTemplate headerValue(SymbolicRequest request, NginxDirective directive) {
        ValueTemplate value = request.value(directive, directive.arg(1).strip().replaceAll("\\s*\\n\\s*", " "));
        if (!value.isLiteral() ? !value.toString().matches("[\\t -~]*") : !TextRule.FIELD_VALUE.accepts(value.text())) {
            throw new UntranslatableException(directive, "A header has at most 4096 printable ASCII characters.");
        }
        return value;
    }

    /** Adds the headers that all cases share to the route, and a rule for the others of each case. */
    private void addHeaders(OutputMap route) {
        if (request.headerCases.isEmpty()) {
            scope.addedHeaders().forEach(header -> attempt(() -> addHeader(route, header)));
            return;
        }
        Set<List<String>> shared = new HashSet<>(arguments(request.headerCases.getFirst()));
        request.headerCases.forEach(each -> shared.retainAll(arguments(each)));
        for (HeaderCase each : request.headerCases) {
            var edited = new OutputMap();
            for (NginxDirective header : each.scope().addedHeaders()) {
                OutputMap repeated = each.equals(request.headerCases.getLast()) ? route : new OutputMap();
                attempt(() -> addHeader(shared.contains(header.args()) ? repeated : edited, header));
            }
            OutputMap edits = edited.map("headers");
            List<?> further = edits.get("rules") instanceof List<?> rules ? rules : List.of();
            Stream.concat(Stream.of(edits.remove("rules")), further.stream().map(OutputMap.class::cast))
                    .filter(rule -> !rule.isEmpty())
                    .forEach(rule -> route.map("headers")
                            .add("rules", OutputMap.of("match", each.match()).putAll(rule.remove("match"))));
        }
    }

    private static List<List<String>> arguments(HeaderCase headers) {
        return headers.scope().addedHeaders().stream().map(NginxDirective::args).toList();
    }

    /** nginx serves an index through an internal redirect, so a map of the path sees the name of the index. */
    private void redirectToIndex(OutputMap route) {
        boolean readsPath = Stream.concat(scope.addedHeaders().stream(), scope.all("expires").stream())
                .flatMap(directive -> directive.args().stream())
                .flatMap(NginxVariables::names)
                .anyMatch(request.server.variables::readsPath);
        if (!readsPath || !route.has("files")) {
            return;
        } else if (route.get("files") instanceof String root) {
            route.put("files", OutputMap.of("root", root));
        }
        OutputMap files = route.map("files");
        if (!List.of().equals(files.get("index")) && !files.has("found")) {
            files.put("index-redirect", true);
        }
        scope.own("try_files").stream()
                .filter(tryFiles -> !tryFiles.args().subList(0, tryFiles.args().size() - 1).stream()
                        .allMatch(name -> name.matches("\\$uri/?")))
                .forEach(tryFiles ->
                        tryFiles.entry().differs("In headers, $uri is the requested path, not that of the file."));
    }

    private void addHeader(OutputMap route, NginxDirective header) {
        if (header.arg(1).isEmpty() && !TextRule.TOKEN.accepts(header.arg(0))) {
            // It only keeps the block from inheriting headers.
            header.use();
            return;
        }
        String name = headerName(header);
        if (ReservedHeaders.isManaged(name)) {
            header.entry().unnecessary("Headgate manages this header itself.");
            return;
        }
        ValueTemplate value = headerValue(request, header);
        header.use();
        if (dropsHttp3Announcement(header)) {
            return;
        }
        String section = header.args().size() > 2 ? "response" : "success";
        OutputMap edits = route.map("headers").map(section);
        if (name.equals("etag") || name.equals("last-modified")) {
            replace(edits, name, value);
            return;
        }
        if (value.equals(ValueTemplate.EMPTY)) {
            return;
        }
        if (name.equals("content-type") && route.has("respond") && !hasKnownType(route)) {
            if (route.map("respond").has("body")
                    || route.map("headers").map("response").map("set").has(name)) {
                header.entry().differs("Headgate sends only this type. nginx sends default_type as well.");
            }
            boolean isValid = value.isLiteral() && TextRule.CONTENT_TYPE.accepts(value.text());
            (isValid && route.map("respond").has("body")
                            ? route.map("respond")
                            : route.map("headers").map("response").map("set"))
                    .put(name, value);
            return;
        }
        OutputMap added = edits.map("add");
        Object earlier = added.get(name);
        if (earlier == null) {
            added.put(name, value);
        } else if (earlier instanceof String text && value.isLiteral() && !name.equals("set-cookie")) {
            added.put(name, ValueTemplate.literal(text + ", ").plus(value));
        } else {
            OutputMap rule = OutputMap.of("match", OutputMap.of("path", "/"));
            rule.map(section).map("add").put(name, value);
            route.map("headers").add("rules", rule);
        }
    }

    /** Whether a fixed response has the same type as in nginx, which sends an added one as a second header. */
    private boolean hasKnownType(OutputMap route) {
        return route.map("respond").has("body") && request.known(request.uri).isComplete();
    }

    private static void replace(OutputMap edits, String name, ValueTemplate value) {
        if (value.equals(ValueTemplate.EMPTY)) {
            edits.map("set").remove(name);
            ProxyHeaders.remove(edits, name);
        } else {
            edits.map("set").put(name, value);
        }
    }

    /** Reports a header that announces nginx's own HTTP/3, which the listener announces itself if it has it. */
    private boolean dropsHttp3Announcement(NginxDirective header) {
        boolean announces = headerName(header).equals("alt-svc")
                && header.arg(1).contains("h3")
                && request.server.translation.listensForQuic;
        if (announces && !request.server.translation.servesHttp3) {
            header.entry().differs("It is left out, because no listener has HTTP/3.");
        } else if (announces && !LISTENERS_ALT_SVC.matcher(header.arg(1)).matches()) {
            header.entry().differs("A listener with http3 announces h3 itself, on the client's port and for 24 hours.");
        }
        return announces;
    }

    private void moreHeaders(OutputMap route, HeadersMore more) {
        NginxDirective directive = more.directive();
        if (more.flags().stream().anyMatch(flag -> !flag.equals("-a"))
                || more.lines().stream().anyMatch(line -> line.name().contains("*") && !line.isPrefix())) {
            throw new UntranslatableException(directive, "Name each header in full, or by its start.");
        }
        var match = new OutputMap();
        if (!more.statuses().isEmpty()) {
            match.add(
                    "all",
                    OutputMap.of("text", OutputMap.of("template", "${status}").put("regex", anyOf(more.statuses()))));
        }
        if (!more.types().isEmpty()) {
            OutputMap text = OutputMap.of("template", "${response-header.content-type}")
                    .put("regex", "(?i)(?:" + anyOf(more.types()) + ")(?:;.*)?");
            match.add("all", OutputMap.of("text", text));
        }
        OutputMap edits = match.isEmpty() ? route.map("headers").map("response") : new OutputMap();
        directive.use();
        for (HeadersMore.Line line : more.lines()) {
            NginxDirective header = more.asDirective(line);
            if (line.isPrefix()) {
                edits.add("remove-prefixes", line.prefix());
            } else if (!line.hasColon() && !TextRule.TOKEN.accepts(line.name())) {
                directive.entry().differs("As in nginx, text with a space and no colon sets no header.");
            } else if (!ReservedHeaders.isManaged(headerName(header)) && !dropsHttp3Announcement(header)) {
                ValueTemplate value = headerValue(request, header);
                if (more.flags().isEmpty()) {
                    replace(edits, line.name(), value);
                } else if (!value.equals(ValueTemplate.EMPTY)) {
                    // A rule of its own keeps the other lines of that name.
                    OutputMap rule = OutputMap.of("match", match.isEmpty() ? OutputMap.of("path", "/") : match.copy());
                    rule.map("response").map("add").put(line.name(), value);
                    route.map("headers").add("rules", rule);
                }
            }
        }
        if (!match.isEmpty() && !edits.isEmpty()) {
            route.map("headers").add("rules", OutputMap.of("match", match).put("response", edits));
        }
    }

    private static String anyOf(List<String> texts) {
        return texts.stream().map(WholeRegex::quote).collect(Collectors.joining("|"));
    }

    private void expires(OutputMap route, NginxDirective expires) {
        ValueTemplate value = request.expand(expires, expires.lastArg());
        if (expires.args().size() > 1) {
            expires.entry().differs("The lifetime starts with the response, not at the time of modification.");
        }
        PathCaptures.requireKnown(expires, value);
        var unsupported = new UntranslatableException(expires, "Set expires to a fixed time after the request.");
        ValueTemplate lifetime = request.server
                .translation
                .lookups
                .converted(value, "expires", text -> {
                    if (text.startsWith("@")) {
                        throw unsupported;
                    }
                    // nginx ignores a variable whose value is not a time.
                    return value.isLiteral() || text.matches("max|epoch|[-+]?([0-9]{1,11}(ms|[smhdwMy]?) *)+")
                            ? lifetime(expires, text)
                            : "off";
                })
                .orElseThrow(() -> unsupported);
        if (!lifetime.equals(ValueTemplate.literal("off"))) {
            route.put("expires", request.bind(expires, lifetime));
        }
        if (route.has("expires") && route.has("pool")) {
            expires.entry().differs("Headgate keeps private and no-store in the endpoint's Cache-Control.");
        }
    }

    private static String lifetime(NginxDirective expires, String text) {
        if (text.equals("max") || text.equals("off") || text.isEmpty()) {
            return text.isEmpty() ? "off" : text;
        } else if (text.equals("epoch") || text.startsWith("-")) {
            return "no-cache";
        }
        Duration time = NginxValues.time(expires, text.replaceFirst("^\\+", ""));
        return Units.duration(time.compareTo(MAX_EXPIRY) > 0 ? MAX_EXPIRY : Duration.ofSeconds(time.toSeconds()));
    }

    /** nginx has a list of types and a minimum length for each encoding. The route gets their union. */
    private void compress(OutputMap route) {
        var compress = new OutputMap();
        var levels = new OutputMap();
        Set<String> types = new LinkedHashSet<>(List.of("text/html"));
        long minBytes = Long.MAX_VALUE;
        for (Encoding encoding : ENCODINGS) {
            String module = encoding.module();
            if (scope.isOn(module)) {
                compress.add("encodings", encoding.name());
                scope.all(module + "_types")
                        .forEach(list -> types.addAll(list.use().args()));
                minBytes = Math.min(
                        minBytes,
                        scope.use(module + "_min_length")
                                .map(min -> NginxValues.bytes(min, min.arg(0)))
                                .orElse(20L));
                int level = scope.use(module + "_comp_level")
                        .map(it -> NginxValues.number(it, it.arg(0)))
                        .orElse(encoding.defaultLevel());
                levels.put(encoding.name(), Math.clamp(level, 1, encoding.maxLevel()));
            }
        }
        if (!compress.isEmpty()) {
            List<String> valid = types.stream()
                    .filter(type -> type.matches("[\\w.+-]+/[\\w.+-]+"))
                    .toList();
            route.put(
                    "compress",
                    compress.put("types", types.contains("*") ? List.of("*") : valid)
                            .put("min-size", Units.size(Math.min(minBytes, 1L << 30)))
                            .put("vary", scope.isOn("gzip_vary"))
                            .put("levels", levels));
        }
    }

    /** Adds {@code max-body} to a route, and returns it. */
    OutputMap withBodyLimit(OutputMap route) {
        // A script of the server runs before nginx checks the length.
        if (!request.isLocated || request.isErrorPage) {
            return route;
        }
        scope.use("client_max_body_size");
        long bytes = Objects.requireNonNullElse(request.bodyLimitScope, scope)
                .use("client_max_body_size")
                .map(limit -> NginxValues.bytes(limit, limit.arg(0)))
                .orElse(1L << 20);
        return bytes > 0 && !route.has("max-body") ? route.put("max-body", Units.size(bytes)) : route;
    }
}
