package io.headgate.importer.caddy.request;

import static java.util.Map.entry;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.source.UnsetVariables;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts text with Caddy's placeholders into templates, for the present state of a request. Braces around anything
 * but a placeholder, as in JSON, are text. Every method throws {@link NoEquivalentException} for a placeholder that
 * Headgate lacks.
 */
public final class CaddyPlaceholders {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\\\([{}])|\\{([?%]?[A-Za-z][\\w.?-]*)}");

    private static final Pattern USER_OR_HEADER =
            Pattern.compile("(?<!\\\\)\\{(?:http\\.auth\\.user\\.id|(?:http\\.request\\.)?header\\.([\\w.-]+))}");

    /** A dollar sign or a reference to a group, in a replacement of Go's package regexp. */
    private static final Pattern GROUP = Pattern.compile("\\$(?:\\$|(\\w+)|\\{(\\w+)})");

    /** The names that Caddy defines, in full or as shorthands. */
    private static final Pattern DEFINED = Pattern.compile(
            "(http|env|file|system|time|args|block|blocks|cookie|header|labels|path|query|re|vars|rp|resp|err"
                    + "|file_match)\\..*|(orig|tls|upstream)_.*|[?%].*|dir|file|host|hostport|port|method|uri|path"
                    + "|query|remote|remote_host|remote_port|scheme|uuid|client_ip");

    /** Bounds variables that refer to each other. */
    private static final int MAX_DEPTH = 4;

    /** Prefixes of the full names, with those of the shorthands, in the order in which they are tried. */
    private static final List<Map.Entry<String, String>> SHORTHANDS = List.of(
            entry("http.request.uri.prefixed_query", "?query"),
            entry("http.request.orig_uri.prefixed_query", "orig_?query"),
            entry("http.request.orig_uri.", "orig_"),
            entry("http.request.uri.", ""),
            entry("http.request.remote.", "remote_"),
            entry("http.request.host.labels.", "labels."),
            entry("http.request.tls.client.", "tls_client_"),
            entry("http.request.", ""),
            entry("http.regexp.", "re."),
            entry("http.reverse_proxy.", "rp."),
            entry("http.error.", "err."),
            entry("http.matchers.file.", "file_match."),
            entry("http.vars.client_ip", "client_ip"),
            entry("http.vars.", "vars."));

    private static final Map<String, String> VARIABLES = Map.ofEntries(
            entry("host", "host"),
            entry("hostport", "authority"),
            entry("local.port", "port"),
            entry("local.host", "local-address"),
            entry("method", "method"),
            entry("orig_method", "method"),
            entry("orig_uri", "uri"),
            entry("orig_query", "query"),
            entry("orig_?query", "?query"),
            entry("scheme", "scheme"),
            entry("proto", "protocol"),
            entry("remote_host", "peer"),
            entry("remote_port", "client-port"),
            entry("client_ip", "client"),
            entry("system.hostname", "hostname"),
            entry("tls_cipher", "tls-cipher"),
            entry("tls.cipher_suite", "tls-cipher"),
            entry("time.now.common_log", "time-local"),
            // Not Caddy's: tracing gives these to the vars trace_id and span_id.
            entry("tracing.trace_id", "trace-id"),
            entry("tracing.span_id", "span-id"),
            entry("uuid", "request-id"));

    private static final Map<Integer, String> STATUS_TEXTS = Map.ofEntries(
            entry(400, "Bad Request"),
            entry(401, "Unauthorized"),
            entry(403, "Forbidden"),
            entry(404, "Not Found"),
            entry(405, "Method Not Allowed"),
            entry(410, "Gone"),
            entry(413, "Request Entity Too Large"),
            entry(429, "Too Many Requests"),
            entry(500, "Internal Server Error"),
            entry(502, "Bad Gateway"),
            entry(503, "Service Unavailable"),
            entry(504, "Gateway Timeout"));

    private final CaddyRequest request;

    public CaddyPlaceholders(CaddyRequest request) {
        this.request = request;
    }

    /** Returns the template for a value. */
    public ValueTemplate template(String text) {
        return request.rewrittenPath().resolve(unresolved(text), request.facts());
    }

    /**
     * Returns the template for the value of a header, which unlike a condition or a path may name the user, and headers
     * that earlier directives have set.
     */
    public ValueTemplate headerValue(String text) {
        ValueTemplate result = ValueTemplate.EMPTY;
        int end = 0;
        for (MatchResult found : USER_OR_HEADER.matcher(text).results().toList()) {
            Optional<ValueTemplate> value = found.group(1) == null
                    ? Optional.of(ValueTemplate.variable("auth.user")).filter(_ -> request.hasUser())
                    : request.valueSetFor(found.group(1));
            if (value.isPresent()) {
                result = result.plus(template(text.substring(end, found.start())))
                        .plus(value.get());
                end = found.end();
            }
        }
        return result.plus(template(text.substring(end)));
    }

    /**
     * Escapes the placeholders that Caddy does not define, such as <code>{server_port}</code> of its version 1. In a
     * header or a body, Caddy sends them as text.
     */
    public String escapeUndefined(String text) {
        return PLACEHOLDER.matcher(text).replaceAll(found -> {
            boolean isDefined = found.group(2) == null
                    || DEFINED.matcher(found.group(2)).matches()
                    || request.map(found.group()).isPresent();
            return Matcher.quoteReplacement(isDefined ? found.group() : "\\" + found.group());
        });
    }

    /** Returns the template for the replacement of a match, in which the variables 1 to 9 are its groups. */
    public ValueTemplate replacement(String text, WholeRegex regex) {
        return withGroups(text, regex, part -> {
            ValueTemplate value = headerValue(escapeUndefined(part));
            if (PathFacts.usesGroups(OutputMap.of("value", value))) {
                throw new NoEquivalentException("A replacement cannot use parts of the path.");
            }
            return value;
        });
    }

    private static ValueTemplate withGroups(String text, WholeRegex regex, Function<String, ValueTemplate> between) {
        ValueTemplate result = ValueTemplate.EMPTY;
        int end = 0;
        for (MatchResult reference : GROUP.matcher(text).results().toList()) {
            result = result.plus(between.apply(text.substring(end, reference.start())));
            end = reference.end();
            String name = reference.group(1) == null ? reference.group(2) : reference.group(1);
            if (name == null) {
                result = result.plus("$");
                continue;
            }
            int number = name.matches("\\d{1,3}")
                    ? Integer.parseInt(name)
                    : regex.names().getOrDefault(name, Integer.MAX_VALUE);
            if (number <= regex.groups()) {
                if (number < 1 || number > 9) {
                    throw new NoEquivalentException("Headgate has the groups 1 to 9 of an expression.");
                }
                result = result.plus(ValueTemplate.variable(String.valueOf(number)));
            }
        }
        return result.plus(between.apply(text.substring(end)));
    }

    /** Returns a value that must be the same for all requests. */
    public String literal(String text) {
        if (text.indexOf('{') < 0 && text.indexOf('}') < 0) {
            return text;
        }
        ValueTemplate template = withFixedHost(text);
        if (!template.isLiteral()) {
            throw new NoEquivalentException("Headgate needs a fixed value in place of " + text + ".");
        }
        return template.text();
    }

    boolean isFixed(String text) {
        return withFixedHost(text).isLiteral();
    }

    private ValueTemplate withFixedHost(String text) {
        CaddyRequest.Origin origin = request.origin();
        return unresolved(text)
                .replace(name -> name.equals("host") && origin.hasFixedHost()
                        ? ValueTemplate.literal(origin.host())
                        : ValueTemplate.variable(name));
    }

    /** Returns the template for a query string, without the separator of an empty part. */
    ValueTemplate query(String text) {
        String trimmed = text.replaceAll("^&|&$", "");
        boolean isOriginal = request.query().equals(CaddyRequest.QUERY);
        if (isOriginal && trimmed.endsWith("&{query}")) {
            return template(trimmed.substring(0, trimmed.length() - "&{query}".length()))
                    .plus(ValueTemplate.variable("&query"));
        }
        return template(trimmed);
    }

    /** Returns a template in which the variable {@code path} has the meaning of {@link RewrittenPath#REST}. */
    ValueTemplate unresolved(String text) {
        return expand(text, 0);
    }

    private ValueTemplate expand(String text, int depth) {
        ValueTemplate result = ValueTemplate.EMPTY;
        Matcher found = PLACEHOLDER.matcher(text);
        int end = 0;
        while (found.find()) {
            result = result.plus(text.substring(end, found.start()));
            result = found.group(1) == null ? result.plus(value(found.group(2), depth)) : result.plus(found.group(1));
            end = found.end();
        }
        return result.plus(text.substring(end));
    }

    private ValueTemplate value(String fullName, int depth) {
        Optional<CaddyRequest.MapDirective> map = request.map("{" + fullName + "}");
        if (map.isPresent()) {
            if (depth >= MAX_DEPTH) {
                throw missing(fullName);
            }
            CaddyDirective directive = map.get().directive();
            return (map.get().isRunTime() ? asMap(directive, fullName, depth + 1) : Optional.<ValueTemplate>empty())
                    .orElseGet(() -> lookUp(directive, "{" + fullName + "}", depth + 1));
        }
        String name = SHORTHANDS.stream()
                .filter(shorthand -> fullName.startsWith(shorthand.getKey()))
                .findFirst()
                .map(shorthand -> shorthand.getValue()
                        + fullName.substring(shorthand.getKey().length()))
                .orElse(fullName);
        String variable = VARIABLES.get(name);
        if (variable != null) {
            return ValueTemplate.variable(variable);
        }
        RewrittenPath path = request.rewrittenPath();
        return switch (name) {
            case "path" -> path.template();
            case "query" -> request.query();
            case "?query" -> prefixedQuery();
            case "uri" ->
                path.equals(RewrittenPath.ORIGINAL) && request.query().equals(CaddyRequest.QUERY)
                        ? ValueTemplate.variable("uri")
                        : path.template().plus(prefixedQuery());
            case "%uri", "uri_escaped" -> {
                if (!request.hasOriginalPath() || !request.query().equals(CaddyRequest.QUERY)) {
                    throw missing(name);
                }
                yield ValueTemplate.variable("encoded-uri");
            }
            case "orig_path" ->
                path.stripped().isEmpty()
                        ? CaddyRequest.PATH
                        : request.facts().group("original-path", ValueTemplate.variable("uri"), "([^?]*).*", 1);
            case "port" -> request.origin().hasDefaultPort() ? ValueTemplate.EMPTY : ValueTemplate.variable("port");
            case "tls_client_subject", "tls_client_issuer", "tls_client_fingerprint" ->
                clientCertificate(name, name.substring("tls_client_".length()));
            case "tls_client_certificate_der_base64" -> clientCertificate(name, "der");
            case "tls_version", "tls.version" ->
                request.facts()
                        .lookUp(
                                "tls-version",
                                new OutputTable(ValueTemplate.variable("tls-version"))
                                        .entry("TLSv1.2", ValueTemplate.literal("tls1.2"))
                                        .entry("TLSv1.3", ValueTemplate.literal("tls1.3"))
                                        .build());
            case "time.now.unix" -> request.facts().group("unix-time", ValueTemplate.variable("time"), "([0-9]+).*", 1);
            case "time.now.unix_ms" ->
                request.facts()
                        .lookUp(
                                "unix-millis",
                                new OutputTable(ValueTemplate.variable("time"))
                                        .pattern(
                                                "([0-9]+)\\.([0-9]+)",
                                                ValueTemplate.variable("1").plus(ValueTemplate.variable("2")))
                                        .build());
            case "time.now.year" -> request.facts().group("year", ValueTemplate.variable("time-iso"), "([0-9]+)-.*", 1);
            case "file.ext", "path.file.ext" -> pathPart("extension", ".*(\\.[^./]*)");
            case "file", "path.file" -> pathPart("file", ".*/([^/]*)");
            case "dir", "path.dir" -> pathPart("dir", "(.*/)[^/]*");
            case "remote" -> expand("{remote_host}:{remote_port}", depth);
            case "err.status_code" -> ValueTemplate.literal(String.valueOf(request.errorStatus()));
            case "err.status_text" -> ValueTemplate.literal(STATUS_TEXTS.getOrDefault(request.errorStatus(), ""));
            case "file_match.relative" -> request.matchedFile().orElseThrow(() -> missing(name));
            default -> member(name, depth);
        };
    }

    private ValueTemplate clientCertificate(String placeholder, String field) {
        if (!request.origin().verifiesClients()) {
            throw missing(placeholder);
        }
        return ValueTemplate.variable("client-certificate." + field);
    }

    /** Declares one output of a {@code map}, unless Headgate's maps cannot read its source or produce its values. */
    private Optional<ValueTemplate> asMap(CaddyDirective map, String name, int depth) {
        Optional<ValueTemplate> key = new ValueConditions(request).asText(expand(map.arg(0), depth));
        if (key.isEmpty()
                || (key.get().isLiteral()
                        && map.children().stream()
                                .flatMap(row -> row.args().stream())
                                .noneMatch(GROUP.asPredicate()))) {
            return Optional.empty();
        }
        List<Object> use = List.of(name, key.get());
        ValueTemplate declared = request.facts().fixedMaps(map).get(use);
        if (declared != null) {
            return Optional.of(declared);
        }
        boolean isFixed = true;
        int column = map.args().lastIndexOf("{" + name + "}") - 1;
        var table = new OutputTable(key.get());
        List<Pattern> earlier = new ArrayList<>();
        for (CaddyDirective row : map.children()) {
            String output = column < row.args().size() ? row.arg(column) : "-";
            if (output.equals("-")) {
                continue;
            }
            if (row.name().startsWith("~")) {
                SearchRegex regex = PathFacts.regex(row.name().substring(1), /* ignoreCase= */ false);
                earlier.add(Pattern.compile(regex.whole().regex()));
                table.pattern(regex.whole().regex(), withGroups(output, regex.whole(), ValueTemplate::literal));
                continue;
            }
            isFixed &= !output.contains("{");
            ValueTemplate value = expand(output, depth);
            if (value.toString().matches("(?s).*\\$\\{(path|[1-9]|request-id)}.*")) {
                return Optional.empty();
            }
            if (row.name().equals("default")) {
                table.otherwise(value);
            } else if (earlier.stream()
                    .noneMatch(regex -> regex.matcher(row.name()).matches())) {
                table.entry(row.name(), value);
            }
        }
        ValueTemplate variable = request.facts().lookUp(name, table.build().source(map.entry()));
        if (isFixed) {
            request.facts().fixedMaps(map).put(use, variable);
        }
        return Optional.of(variable);
    }

    /** Returns the output of the first case of a {@code map} that matches and has one, or else the default. */
    private ValueTemplate lookUp(CaddyDirective map, String placeholder, int depth) {
        int column = map.args().lastIndexOf(placeholder) - 1;
        ValueTemplate source = expand(map.arg(0), depth);
        var values = new ValueConditions(request);
        String otherwise = "";
        for (CaddyDirective row : map.children()) {
            String output = column < row.args().size() ? row.arg(column) : "-";
            boolean isRegex = row.name().startsWith("~");
            if (output.equals("-")) {
                continue;
            }
            if (row.name().equals("default")) {
                otherwise = output;
            } else if (isRegex
                    ? values.matches(source, row.name().substring(1))
                    : values.isOneOf(source, List.of(row.name()))) {
                if (isRegex && output.contains("$")) {
                    throw new NoEquivalentException("The importer does not translate the groups of a map.");
                }
                return expand(output, depth);
            }
        }
        return expand(otherwise, depth);
    }

    private ValueTemplate prefixedQuery() {
        ValueTemplate query = request.query();
        if (query.equals(CaddyRequest.QUERY)) {
            return ValueTemplate.variable("?query");
        }
        return query.parts().isEmpty() ? query : ValueTemplate.literal("?").plus(query);
    }

    /** Returns the value of a placeholder with a key, such as {@code header.Origin}. */
    private ValueTemplate member(String name, int depth) {
        int dot = name.indexOf('.');
        String key = name.substring(dot + 1);
        return switch (dot < 0 ? "" : name.substring(0, dot)) {
            case "header" ->
                ValueTemplate.variable(
                        key.equalsIgnoreCase("host") ? "authority" : "header." + request.unchangedHeader(key));
            case "cookie", "query" -> {
                if (!TextRule.TOKEN.accepts(key)) {
                    throw missing(name);
                }
                yield ValueTemplate.variable(name);
            }
            case "rp" ->
                ValueTemplate.literal(
                        Optional.ofNullable(request.variables().get(name)).orElseThrow(() -> missing(name)));
            case "re" -> group(key);
            case "path" -> {
                if (!key.matches("\\d")) {
                    throw missing(name);
                }
                yield pathPart("segment-" + key, "/[^/]*".repeat(Integer.parseInt(key)) + "/([^/]*)(?:/.*)?");
            }
            case "labels" -> label(key);
            case "vars" -> {
                if (depth >= MAX_DEPTH) {
                    throw missing(name);
                }
                yield expand(request.variables().getOrDefault(key, ""), depth + 1);
            }
            case "env" -> throw new NoEquivalentException(key + " is not set. Set it and import again.");
            default -> throw missing(name);
        };
    }

    private ValueTemplate group(String key) {
        int dot = key.lastIndexOf('.');
        CaddyRequest.RegexMatch match = request.regexMatches().get(dot < 0 ? "" : key.substring(0, dot));
        if (match == null) {
            throw new NoEquivalentException("No regular expression of a matcher defines {re." + key + "} here.");
        }
        String group = key.substring(dot + 1);
        int number = group.matches("\\d")
                ? Integer.parseInt(group)
                : match.regex().whole().names().getOrDefault(group, 0);
        if (number < 1 || number > Math.min(9, match.regex().whole().groups())) {
            throw missing("re." + key);
        }
        ValueTemplate text = match.text();
        if (text != null) {
            return text.isLiteral()
                    ? ValueTemplate.literal(match.regex().groups(text.text()).get(number - 1))
                    : request.facts()
                            .group("group-" + key, text, match.regex().whole().regex(), number);
        }
        request.facts().capture(match.regex());
        return ValueTemplate.variable(String.valueOf(number));
    }

    private ValueTemplate pathPart(String name, String regex) {
        return request.facts().group(name, request.rewrittenPath().asText(request.facts()), regex, 1);
    }

    /** Labels of the host name count from its end. */
    private ValueTemplate label(String index) {
        if (!index.matches("\\d")) {
            throw missing("labels." + index);
        }
        List<String> labels =
                Arrays.asList(request.origin().host().split("\\.")).reversed();
        int number = Integer.parseInt(index);
        if (request.origin().hasFixedHost()
                || (number < labels.size() - 1
                        && UnsetVariables.in(request.origin().host()).isEmpty())) {
            return ValueTemplate.literal(number < labels.size() ? labels.get(number) : "");
        }
        return request.facts()
                .group(
                        "label-" + index,
                        ValueTemplate.variable("host"),
                        "(?:.*\\.)?([^.]+)" + "\\.[^.]+".repeat(number),
                        1);
    }

    private static NoEquivalentException missing(String name) {
        return new NoEquivalentException("Headgate has no variable for {" + name + "} here.");
    }
}
