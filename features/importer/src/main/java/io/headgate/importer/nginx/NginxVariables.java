package io.headgate.importer.nginx;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.nginx.LookupTable.Row;
import io.headgate.importer.nginx.Lookups.Kind;
import io.headgate.importer.nginx.Lookups.Lookup;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.output.OutputTracing;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Expands nginx's variables in the arguments of one directive, for one request or outside any location. */
final class NginxVariables {
    /** Placeholders that {@link CgiPass} replaces. */
    static final ValueTemplate SCRIPT_NAME = PathCaptures.unknown("$fastcgi_script_name here");

    static final ValueTemplate PATH_INFO = PathCaptures.unknown("$fastcgi_path_info here");

    private static final Pattern VARIABLE =
            Pattern.compile("\\$(?:(is_args\\$(?:args|query_string)\\b|[1-9]|[A-Za-z_]\\w*)|\\{(\\w+)})");

    /** Ends maps that refer to one another in a circle. */
    private static final int MAX_DEPTH = 16;

    private static final Pattern NEED_FIXED_TEXT = Pattern.compile(
            "\\w+_pass|root|alias|try_files|index|error_page|auth_basic\\w*|proxy_(redirect|cookie_\\w+)");

    private static final Set<String> SCRIPT = Set.of("if", "set", "rewrite", "return");
    private static final Set<String> SEE_RESPONSE = Set.of("add_header", "more_set_headers", "expires");
    private static final Set<String> BUILD_URLS = Set.of("return", "rewrite", "error_page", "proxy_redirect");

    private static final Map<String, String> EQUIVALENTS = Map.ofEntries(
            Map.entry("remote_addr", "client"),
            Map.entry("proxy_protocol_addr", "proxy-protocol-address"),
            Map.entry("proxy_add_x_forwarded_for", "client"),
            Map.entry("remote_port", "client-port"),
            Map.entry("proxy_protocol_port", "proxy-protocol-port"),
            Map.entry("realip_remote_addr", "peer"),
            Map.entry("host", "host"),
            Map.entry("http_host", "authority"),
            Map.entry("scheme", "scheme"),
            Map.entry("server_addr", "local-address"),
            Map.entry("server_port", "port"),
            Map.entry("server_protocol", "protocol"),
            Map.entry("request_method", "method"),
            Map.entry("request_uri", "uri"),
            Map.entry("request_id", "request-id"),
            Map.entry("msec", "time"),
            Map.entry("hostname", "hostname"),
            Map.entry("content_length", "header.content-length"),
            Map.entry("content_type", "header.content-type"));

    private final NginxTranslation translation;
    private final Lookups lookups;
    private final @Nullable SymbolicRequest request;
    private final NginxDirective directive;
    private final Function<String, Optional<ValueTemplate>> own;

    /** The maps that this expansion has used. Maps that share others would otherwise take exponential time. */
    private final Map<String, ValueTemplate> lookedUp = new HashMap<>();

    private int depth;

    private NginxVariables(
            NginxTranslation translation,
            @Nullable SymbolicRequest request,
            NginxDirective directive,
            Function<String, Optional<ValueTemplate>> own) {
        this.translation = translation;
        this.request = request;
        this.directive = directive;
        this.own = own;
        lookups = translation.lookups;
    }

    /**
     * Returns a text as a template. A variable without an equivalent becomes {@link PathCaptures#unknown}, and a map a
     * placeholder of {@link Lookups}, unless the directive needs fixed text.
     *
     * @param depth how many variables are being expanded
     */
    static ValueTemplate expand(SymbolicRequest request, NginxDirective directive, String text, int depth) {
        var variables = new NginxVariables(request.server.translation, request, directive, _ -> Optional.empty());
        variables.depth = depth;
        ValueTemplate value = variables.expand(text);
        return needsFixedText(directive) ? variables.lookups.fixed(request, directive, value) : value;
    }

    /**
     * Returns a text that belongs to no location, such as a log format, in Headgate's variables, and declares the maps
     * that it uses. A variable without an equivalent, or a map with one, becomes {@link PathCaptures#unknown}.
     *
     * @param own gets the lower-case name of each variable that the text reads, also through maps, and may return a
     *     value in place of the usual one
     */
    static ValueTemplate outside(
            NginxTranslation translation,
            NginxDirective directive,
            String text,
            Function<String, Optional<ValueTemplate>> own) {
        var variables = new NginxVariables(translation, null, directive, own);
        return replace(text, name -> {
            try {
                return translation.lookups.declared(directive, variables.variable(name));
            } catch (UntranslatableException _) {
                return PathCaptures.unknown("$" + name);
            }
        });
    }

    /** Whether the translation of a directive depends on the text of its arguments, so a map cannot supply it later. */
    static boolean needsFixedText(NginxDirective directive) {
        return NEED_FIXED_TEXT.matcher(directive.name()).matches()
                || (directive.name().equals("fastcgi_param") && directive.arg(0).equals("SCRIPT_FILENAME"));
    }

    /** Returns a text as a template, in which a function gives each variable its value. */
    static ValueTemplate replace(String text, Function<String, ValueTemplate> value) {
        ValueTemplate result = ValueTemplate.EMPTY;
        int at = 0;
        for (Matcher variable = VARIABLE.matcher(text); variable.find(); at = variable.end()) {
            String name = Objects.requireNonNullElse(variable.group(1), variable.group(2));
            result = result.plus(text.substring(at, variable.start())).plus(value.apply(name));
        }
        return result.plus(text.substring(at));
    }

    /** Returns the names of the variables in a text, in lower case. */
    static Stream<String> names(String text) {
        return replace(text, name -> ValueTemplate.variable(name.toLowerCase(Locale.ROOT)))
                .variables();
    }

    private ValueTemplate expand(String text) {
        ValueTemplate result = replace(text, this::variable);
        if (result.toString().length() > TextRule.ANY.maxLength() / 16) {
            throw directive.invalid("the value is too long after its variables are expanded");
        }
        return result;
    }

    private ValueTemplate variable(String written) {
        String name = written.toLowerCase(Locale.ROOT);
        ValueTemplate assigned = request == null ? null : request.variables.get(name);
        if (assigned != null) {
            return assigned;
        }
        Optional<NginxDirective> table = translation.table(name);
        if (table.isPresent()) {
            return lookUp(table.get(), name, /* isGroup= */ false);
        }
        Optional<ValueTemplate> special = own.apply(name);
        if (special.isPresent()) {
            return special.get();
        } else if (request != null && name.matches("remote_addr|proxy_add_x_forwarded_for")) {
            return client();
        } else if (EQUIVALENTS.containsKey(name)) {
            return ValueTemplate.variable(EQUIVALENTS.get(name));
        } else if (name.matches("(?:(?:(?:sent|upstream)_)?http|cookie|arg)_(?:\\w{129,})?")) {
            return PathCaptures.unknown("$" + name);
        } else if (name.startsWith("http_")) {
            return ValueTemplate.variable("header." + headerName(name, "http_"));
        } else if (name.startsWith("cookie_")) {
            return ValueTemplate.variable("cookie." + written.substring("cookie_".length()));
        } else if (name.matches("status|(sent|upstream)_http_.+")) {
            return ofResponse(name);
        }
        ValueTemplate args = request == null ? SymbolicRequest.QUERY : request.args;
        if (name.startsWith("arg_")) {
            String parameter = written.substring("arg_".length());
            return args.equals(SymbolicRequest.QUERY)
                    ? ValueTemplate.variable("query." + parameter)
                    : lookups.argument(directive, args, parameter);
        }
        return switch (name) {
            case "uri", "document_uri" -> request == null ? Lookups.DECODED_PATH : request.uri;
            case "args", "query_string" -> args;
            case "is_args$args", "is_args$query_string" -> RequestTarget.withMark(args);
            case "request" -> expand("$request_method $request_uri $server_protocol");
            case "binary_remote_addr" ->
                directive.name().matches("limit_\\w+|set|\\w+_cache_key") ? client() : PathCaptures.unknown("$" + name);
            case "otel_trace_id", "opentelemetry_trace_id" -> ofTrace(name, OutputTracing.TRACE_ID);
            case "otel_span_id", "opentelemetry_span_id" -> ofTrace(name, OutputTracing.SPAN_ID);
            case "otel_parent_id" -> ofParent(name, "([0-9a-f]{16})-[0-9a-f]{2}");
            case "otel_parent_sampled" ->
                directive.name().equals("otel_trace")
                        ? PathCaptures.unknown("$" + name)
                        : lookups.choice(
                                directive,
                                name,
                                ofParent(name, "[0-9a-f]{16}-[0-9a-f]([13579bdf])"),
                                "",
                                "0",
                                ValueTemplate.literal("1"));
            case "opentelemetry_context_traceparent" -> {
                directive.entry().differs("$" + name + " always has the flag sampled, and no ids without tracing.");
                yield ValueTemplate.literal("00-")
                        .plus(OutputTracing.TRACE_ID)
                        .plus("-")
                        .plus(OutputTracing.SPAN_ID)
                        .plus("-01");
            }
            case "ssl_early_data" -> ValueTemplate.EMPTY;
            case "upstream_cache_status" -> cacheStatus(name);
            default -> request == null ? outsideLocation(name) : inLocation(request, name);
        };
    }

    private ValueTemplate cacheStatus(String name) {
        if (request == null || SEE_RESPONSE.contains(directive.name())) {
            return request != null && pass(request).isEmpty()
                    ? ValueTemplate.EMPTY
                    : ValueTemplate.variable("cache.status");
        }
        return SCRIPT.contains(directive.name())
                ? ValueTemplate.EMPTY
                : standIn(name, ValueTemplate.EMPTY, "Only response headers and logs have the cache's status.");
    }

    private ValueTemplate ofTrace(String name, ValueTemplate id) {
        // Only the official module generates ids for a request that it does not trace.
        if (name.startsWith("otel_")) {
            translation
                    .output
                    .tracing()
                    .ifAnyUntraced(directive.entry(), "$" + name + " is not generated on routes without tracing.");
        }
        return id;
    }

    /** Returns the group in an expression for the end of the client's {@code traceparent}, if nginx reads that. */
    private ValueTemplate ofParent(String name, String end) {
        Predicate<NginxDirective> extracts =
                it -> it.name().equals("otel_trace_context") && it.arg(0).matches("extract|propagate");
        if (request == null
                ? translation.top.block().descendants().noneMatch(extracts)
                : request.scope.find("otel_trace_context").filter(extracts).isEmpty()) {
            return ValueTemplate.EMPTY;
        } else if (request == null
                && translation.top.find("otel_trace_context").filter(extracts).isEmpty()) {
            directive.entry().differs("$" + name + " is also read in the blocks that ignore traceparent.");
        }
        SearchRegex regex = translation.regex(
                directive,
                "^00-[0-9a-f]{32}-" + end.replaceFirst("\\(", "(?<" + name + "_field>") + "$",
                /* ignoreCase= */ false);
        return lookups.group(directive, ValueTemplate.variable("header.traceparent"), regex, 1);
    }

    /** nginx applies the {@code set_real_ip_from} of a location after its script. */
    private ValueTemplate client() {
        return request == null
                ? RealIp.CLIENT
                : translation.realIp.address(SCRIPT.contains(directive.name()) ? request.server.scope : request.scope);
    }

    private static String headerName(String variable, String prefix) {
        return variable.substring(variable.indexOf(prefix) + prefix.length()).replace('_', '-');
    }

    private ValueTemplate outsideLocation(String name) {
        return switch (name) {
            case "https" ->
                lookups.choice(directive, name, ValueTemplate.variable("scheme"), "https", "on", ValueTemplate.EMPTY);
            case "is_args" ->
                lookups.choice(directive, name, SymbolicRequest.QUERY, "", "", ValueTemplate.literal("?"));
            default -> groupOfMap(name);
        };
    }

    private ValueTemplate inLocation(SymbolicRequest request, String name) {
        return switch (name) {
            case "https" -> ValueTemplate.literal(isTls(request) ? "on" : "");
            case "is_args" ->
                ValueTemplate.literal(new IfConditions(request, directive).isEqual(request.args, "") ? "" : "?");
            case "http2" ->
                lookups.choice(
                        directive,
                        name,
                        ValueTemplate.variable("protocol"),
                        "HTTP/2",
                        isTls(request) ? "h2" : "h2c",
                        ValueTemplate.EMPTY);
            case "http3", "quic" ->
                request.server.translation.servesHttp3 && isTls(request)
                        ? lookups.choice(
                                directive,
                                name,
                                ValueTemplate.variable("protocol"),
                                "HTTP/3",
                                name.equals("quic") ? "quic" : "h3",
                                ValueTemplate.EMPTY)
                        : ValueTemplate.EMPTY;
            case "bytes_sent", "body_bytes_sent" -> ValueTemplate.literal("0");
            case "gzip_ratio", "request_completion" -> ValueTemplate.EMPTY;
            case "request_port" -> requestPort();
            case "is_request_port" ->
                lookups.choice(directive, name, requestPort(), "", "", ValueTemplate.literal(":"));
            case "proxy_host", "proxy_port" ->
                pass(request).isEmpty()
                                && !request.isErrorPage
                                && request.scope.find("internal").isEmpty()
                        ? ValueTemplate.EMPTY
                        : PathCaptures.unknown("$" + name + " here");
            case "nginx_version" -> standIn(name, ValueTemplate.EMPTY, "Headgate does not reveal its version.");

            case "date_gmt", "date_local", "time_local", "time_iso8601" ->
                directive.name().equals("add_header") && directive.arg(0).equalsIgnoreCase("last-modified")
                        ? standIn(name, ValueTemplate.EMPTY, "The header is removed, which also prevents caching.")
                        : time(name);
            case "invalid_referer" -> ValueTemplate.literal(ValidReferers.accept(request) ? "" : "1");
            case "ssl_protocol" -> isTls(request) ? ValueTemplate.variable("tls-version") : ValueTemplate.EMPTY;
            case "ssl_cipher" -> standIn(name, ValueTemplate.variable("tls-cipher"), "Headgate sends the IANA name.");
            case "upstream_addr", "upstream_status", "upstream_header_time", "upstream_response_time", "request_time" ->
                ofExchange(request, name);
            case "server_name" -> serverName(request);
            case "ssl_server_name" -> {
                // A client chooses its Host freely, so that must not stand in for the name in a condition.
                if (!directive.name().matches("\\w+_set_header|\\w+_param|add_header|return")) {
                    yield PathCaptures.unknown("$" + name + " here");
                }
                directive.entry().differs("Headgate takes the requested host in place of the name from the handshake.");
                yield isTls(request) ? ValueTemplate.variable("host") : ValueTemplate.EMPTY;
            }
            case "document_root", "realpath_root" ->
                deeper(() -> DocumentRoot.of(request, depth).directory());
            case "request_filename" ->
                deeper(() -> DocumentRoot.of(request, depth).fileName(request.uri));
            case "fastcgi_script_name" -> SCRIPT_NAME;
            case "fastcgi_path_info" -> PATH_INFO;
            default -> {
                if (name.startsWith("ssl_client_")) {
                    yield NginxClientAuth.variable(request, name);
                }
                yield LookupTable.isGroup(name)
                                || request.server.variables.isUnsetAt(request.location(), name)
                                || isEmptyHere(request, name)
                        ? ValueTemplate.EMPTY
                        : groupOfMap(name);
            }
        };
    }

    /** Whether a variable without an equivalent has no value in nginx either. */
    private boolean isEmptyHere(SymbolicRequest request, String name) {
        if (name.matches("ssl_(session_(id|reused)|curves?|ciphers|alpn_protocol|sigalgs?)")) {
            return !request.server.hasTls();
        } else if (name.matches("upstream_(connect_time|response_length|bytes_(sent|received)|cookie_.+)")) {
            return isBeforeAttempt(request);
        }
        return translation.isSetOnlyOutside(request.server.scope.block(), name) || isBeforeAuthRequest(request, name);
    }

    /** A location's script runs before its {@code auth_request}. A test that may reject a request stays unknown. */
    private boolean isBeforeAuthRequest(SymbolicRequest request, String name) {
        return directive.name().equals("if")
                && directive.children().stream().allMatch(child -> child.name().matches("set|add_header"))
                && request.location().own("auth_request_set").stream()
                        .anyMatch(set -> set.arg(0).equalsIgnoreCase("$" + name))
                && request.location()
                        .block()
                        .descendants()
                        .noneMatch(step -> step.name().matches("return|rewrite|try_files"));
    }

    private ValueTemplate requestPort() {
        return lookups.group(
                directive,
                ValueTemplate.variable("authority"),
                translation.regex(directive, ":(?<request_port>[0-9]+)$", false),
                1);
    }

    private static ValueTemplate time(String name) {
        return switch (name) {
            case "time_local" -> ValueTemplate.variable("time-local");
            case "time_iso8601" -> ValueTemplate.variable("time-iso");
            default -> PathCaptures.unknown("$" + name);
        };
    }

    /** Returns a variable that describes the request to the endpoint, or the time until the response. */
    private ValueTemplate ofExchange(SymbolicRequest request, String name) {
        boolean isUpstream = name.startsWith("upstream_");
        if (!isUpstream && isBeforeAttempt(request)) {
            return standIn(name, ValueTemplate.literal("0.000"), "It is 0.000, as in nginx unless the client is slow.");
        } else if (!SEE_RESPONSE.contains(directive.name())) {
            return isUpstream && isBeforeAttempt(request)
                    ? ValueTemplate.EMPTY
                    : PathCaptures.unknown("$" + name + " here");
        } else if (isUpstream && pass(request).isEmpty()) {
            return ValueTemplate.EMPTY;
        } else if (name.equals("upstream_addr")) {
            directive.entry().differs("$upstream_addr has only the last attempt, and the server as it is configured.");
            return ValueTemplate.variable("endpoint");
        } else if (name.equals("upstream_status")) {
            directive.entry().differs("$upstream_status is the status of the response.");
            return ValueTemplate.variable("status");
        }
        directive.entry().differs("$" + name + " is the time from the request's headers to the response's.");
        return ValueTemplate.variable("duration");
    }

    private static Optional<NginxDirective> pass(SymbolicRequest request) {
        return LocationTranslator.pass(request.scope).or(() -> LocationTranslator.pass(request.location()));
    }

    /** Returns a stand-in that is good enough for a header or a body, but not for a condition or a path. */
    private ValueTemplate standIn(String name, ValueTemplate standIn, String effect) {
        boolean isBody = directive.name().equals("return") && directive.arg(0).matches("[245]\\d\\d");
        if (!(isBody || directive.name().matches("\\w+_set_headers?|\\w+_param|add_header"))
                || directive.arg(0).matches("(?i)host|script_filename")) {
            return PathCaptures.unknown("$" + name + " here");
        }
        directive.entry().differs("$" + name + " has no equivalent. " + effect);
        return standIn;
    }

    private static boolean isTls(SymbolicRequest request) {
        return request.branches.holds(request.server.onListeners(true));
    }

    /** nginx puts a wildcard or an expression into a URL as it is, where no client could follow it. */
    private ValueTemplate serverName(SymbolicRequest request) {
        ValueTemplate name = request.server.primaryName();
        boolean needsHost = BUILD_URLS.contains(directive.name())
                || (directive.name().endsWith("_set_header") && directive.arg(0).equalsIgnoreCase("host"));
        if (needsHost && !TextRule.HOST.accepts(name.text())) {
            directive.entry().differs("$server_name is not a host name here, so Headgate uses the requested host.");
            return ValueTemplate.variable("host");
        }
        return name;
    }

    /** Whether the directive builds the first request to an endpoint, for which the upstream variables are empty. */
    private boolean isBeforeAttempt(SymbolicRequest request) {
        return directive.name().matches("\\w+_set_header|\\w+_param")
                && !request.isErrorPage
                && request.scope.find("internal").isEmpty();
    }

    private ValueTemplate ofResponse(String name) {
        if (request != null && !SEE_RESPONSE.contains(directive.name())) {
            return name.startsWith("upstream_") && isBeforeAttempt(request)
                    ? ValueTemplate.EMPTY
                    : PathCaptures.unknown("$" + name + " here");
        } else if (name.equals("status")) {
            return ValueTemplate.variable("status");
        }
        String header = headerName(name, "_http_");
        ValueTemplate value = ValueTemplate.variable("response-header." + header);
        if (request == null) {
            return value;
        }
        Optional<NginxDirective> pass = pass(request);
        if (name.startsWith("upstream_")) {
            return pass.isEmpty() ? ValueTemplate.EMPTY : value;
        }
        boolean isEdited = Stream.concat(
                        request.scope.addedHeaders().stream().takeWhile(each -> !each.equals(directive)),
                        pass.stream().flatMap(it -> request.scope.all(ProxyPass.module(it) + "_hide_header").stream()))
                .anyMatch(each -> each.arg(0).equalsIgnoreCase(header));
        if (isEdited && !directive.name().equals("expires")) {
            directive.entry().differs("Headgate takes $" + name + " from before the changes to that header.");
        }
        if (!header.equals("content-type") || pass.isPresent()) {
            return value;
        }
        ValueTemplate type = StaticContent.charset(request)
                .map(charset -> withoutCharset(value, charset))
                .orElse(value);
        // nginx sends the redirect for a directory with a page.
        return lookups.choice(directive, "sent-type", ValueTemplate.variable("status"), "301", "text/html", type);
    }

    /** nginx adds its {@code charset} to the type after it has evaluated the other headers. */
    private ValueTemplate withoutCharset(ValueTemplate type, String charset) {
        var row = Row.of(
                translation.regex(directive, "^([^;]*); charset=" + WholeRegex.quote(charset) + "$", true),
                ValueTemplate.variable("1"));
        LookupTable table = LookupTable.inOrder(List.of(row), Lookups.parameter("type"));
        return lookups.of(directive, new Lookup(Kind.PART, "media-type", type, table, Map.of("type", type)));
    }

    private ValueTemplate deeper(Supplier<ValueTemplate> value) {
        if (depth == MAX_DEPTH) {
            throw directive.invalid("a variable depends on itself");
        }
        depth++;
        try {
            return value.get();
        } finally {
            depth--;
        }
    }

    private ValueTemplate groupOfMap(String name) {
        return translation
                .tableWithGroup(name)
                .map(table -> lookUp(table, name, /* isGroup= */ true))
                .orElseGet(() -> PathCaptures.unknown("$" + name));
    }

    private ValueTemplate lookUp(NginxDirective source, String name, boolean isGroup) {
        ValueTemplate value = lookedUp.get(name);
        if (value == null) {
            try {
                MapBlock block = translation.read(source, isGroup ? name : "");
                value = deeper(() -> lookUp(source, name, block));
                source.use();
            } catch (UntranslatableException e) {
                source.entry().unsupported(e.advice());
                value = PathCaptures.unknown("$" + name);
            }
            lookedUp.put(name, value);
        }
        // nginx evaluates a map once for a request, so a later rewrite does not change its value.
        if (request != null && SCRIPT.contains(directive.name()) && !translation.isVolatile(source)) {
            request.variables.put(name, value);
        }
        return value;
    }

    private ValueTemplate lookUp(NginxDirective source, String name, MapBlock block) {
        if (block.key().equals("$binary_remote_addr") && source.name().equals("geo")) {
            source.entry().differs("As in nginx, every client gets the default: geo cannot read the binary address.");
            return block.table().otherwise();
        }
        ValueTemplate key = expand(block.key());
        Map<String, ValueTemplate> arguments = new HashMap<>();
        block.variables().forEach(variable -> arguments.put(variable, variable(variable)));
        var lookup = new Lookup(Kind.TABLE, name, key, block.table(), arguments);
        if (request == null) {
            return lookups.of(source, lookup);
        }
        if (block.table().hasPatterns()
                && directive.args().stream().anyMatch(arg -> names(arg).anyMatch(LookupTable::isGroup))) {
            directive.entry().differs("Its captures are not overwritten by those of " + source.lastArg() + ".");
        }
        return lookups.of(source, lookup, request.server);
    }
}
