package io.headgate.importer.nginx;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.ValueTemplate;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Translates the variables in the format or condition of a log, and reports those whose values may differ from nginx's.
 * Confined to one import.
 */
final class LogVariables {
    private static final String UPSTREAM_HEADER = "upstream_http_";
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+(:[0-9]+)?|\\[.*|unix:.*");

    /** The variables that only a log has, or that mean something else there. */
    private static final Map<String, ValueTemplate> VARIABLES = Map.ofEntries(
                    Map.entry("remote_user", "auth.user"),
                    Map.entry("request", "request-line"),
                    Map.entry("time_local", "time-local"),
                    Map.entry("time_iso8601", "time-iso"),
                    Map.entry("body_bytes_sent", "response-bytes"),
                    Map.entry("bytes_sent", "response-bytes"),
                    Map.entry("request_length", "request-bytes"),
                    Map.entry("request_time", "duration"),
                    Map.entry("proxy_host", "pool"),
                    Map.entry("upstream_addr", "endpoint"),
                    Map.entry("upstream_status", "endpoint-status"),
                    Map.entry("upstream_response_time", "endpoint-duration"),
                    Map.entry("upstream_header_time", "first-byte"),
                    Map.entry("server_name", "host"),
                    Map.entry("ssl_protocol", "tls-version"),
                    Map.entry("ssl_cipher", "tls-cipher"))
            .entrySet()
            .stream()
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, it -> ValueTemplate.variable(it.getValue())));

    /** The properties of an http block that make some variables differ. */
    private enum Cause {
        ALWAYS,
        /** A directory may be served by its index file, which nginx also does by default. */
        INDEX,
        REWRITE,
        /** An error page, or a location for {@code X-Accel-Redirect}. */
        INTERNAL_REDIRECT,
        SEVERAL_SERVERS,
        /** A server is given by a DNS name, which may have several addresses. */
        NAMED_SERVER,
        TRUSTED_PROXIES
    }

    private record Difference(Pattern names, Set<Cause> causes, String message) {
        Difference(String names, String message, Cause first, Cause... others) {
            this(Pattern.compile(names), EnumSet.of(first, others), message);
        }
    }

    private static final List<Difference> DIFFERENCES = List.of(
            new Difference(
                    "(document_)?uri",
                    "$uri is the path that the client sent, before rewrites, index files and internal redirects.",
                    Cause.INDEX,
                    Cause.REWRITE,
                    Cause.INTERNAL_REDIRECT),
            new Difference(
                    "args|query_string|is_args.*|arg_.+",
                    "$args, $is_args and $arg_NAME have the query that the client sent, before rewrites and"
                            + " internal redirects.",
                    Cause.REWRITE,
                    Cause.INTERNAL_REDIRECT),
            new Difference(
                    "request_method",
                    "$request_method does not become GET after an internal redirect.",
                    Cause.INTERNAL_REDIRECT),
            new Difference(
                    "upstream_(addr|status|(response|header)_time)",
                    "$upstream_addr, $upstream_status and the upstream times have only the last attempt.",
                    Cause.SEVERAL_SERVERS,
                    Cause.NAMED_SERVER,
                    Cause.INTERNAL_REDIRECT),
            new Difference("upstream_addr", "$upstream_addr has a server's name, not its address.", Cause.NAMED_SERVER),
            new Difference(
                    "upstream_response_time",
                    "$upstream_response_time includes the time that a slow client takes.",
                    Cause.ALWAYS),
            new Difference("request_time", "$request_time starts at the end of the request headers.", Cause.ALWAYS),
            new Difference(
                    "bytes_sent|request_length", "$bytes_sent and $request_length count only the body.", Cause.ALWAYS),
            new Difference("host", "$host is not the server's name if the request has no Host header.", Cause.ALWAYS),
            new Difference(
                    "upstream_http_.+",
                    "After an internal redirect, $upstream_http_NAME may come from another response than in nginx.",
                    Cause.INTERNAL_REDIRECT),
            new Difference("server_name", "$server_name is the requested host.", Cause.ALWAYS),
            new Difference("proxy_host", "$proxy_host is the name of the pool.", Cause.ALWAYS),
            new Difference(
                    "remote_user", "$remote_user is empty unless Headgate has authenticated the user.", Cause.ALWAYS),
            new Difference(
                    "ssl_cipher", "$ssl_cipher is the IANA name, which with TLS 1.2 is not OpenSSL's.", Cause.ALWAYS),
            new Difference(
                    "sent_http_(connection|date|keep_alive|server|transfer_encoding)",
                    "$sent_http_NAME lacks the headers that the connection adds, such as Date.",
                    Cause.ALWAYS),
            new Difference(
                    "scheme|https|request_id",
                    "$scheme, $https and $request_id have the values that a trusted proxy sends.",
                    Cause.TRUSTED_PROXIES));

    private final NginxTranslation translation;
    private final Set<String> upstreams;
    private final Set<Cause> causes = EnumSet.of(Cause.ALWAYS);

    LogVariables(NginxTranslation translation, NginxScope top) {
        this.translation = translation;
        upstreams = top.own("upstream").stream().map(LogVariables::first).collect(Collectors.toSet());
        top.block().descendants().forEach(this::addCauses);
    }

    private static String first(NginxDirective directive) {
        return directive.args().isEmpty() ? "" : directive.arg(0);
    }

    private void addCauses(NginxDirective directive) {
        switch (directive.name()) {
            case "index", "root", "alias" -> causes.add(Cause.INDEX);
            case "try_files" -> causes.add(Cause.REWRITE);
            case "rewrite" ->
                addIf(
                        Cause.REWRITE,
                        directive.args().stream()
                                .skip(1)
                                .noneMatch(arg -> arg.matches("redirect|permanent|(https?://|\\$scheme).*")));
            case "set" -> addIf(Cause.REWRITE, first(directive).equalsIgnoreCase("$args"));
            case "error_page", "internal" -> causes.add(Cause.INTERNAL_REDIRECT);
            case "set_real_ip_from" -> causes.add(Cause.TRUSTED_PROXIES);
            case "upstream" -> {
                List<NginxDirective> servers = directive.children("server");
                addIf(Cause.SEVERAL_SERVERS, servers.size() > 1);
                addIf(Cause.NAMED_SERVER, servers.stream().anyMatch(server -> isName(first(server))));
            }
            case "proxy_pass", "grpc_pass", "fastcgi_pass", "uwsgi_pass", "scgi_pass" -> {
                String server = first(directive).replaceFirst("^\\w+://", "").replaceFirst("(?<=.)[/$].*", "");
                addIf(Cause.NAMED_SERVER, isName(server) && !upstreams.contains(server));
            }
            default -> {}
        }
    }

    private void addIf(Cause cause, boolean applies) {
        if (applies) {
            causes.add(cause);
        }
    }

    private static boolean isName(String server) {
        return !ADDRESS.matcher(server).matches();
    }

    /**
     * Returns a text as a template, and reports the differences on the directive.
     *
     * @param missing the text for a variable without a value
     * @param known the values of {@code $remote_addr} and of variables from {@code set}
     */
    ValueTemplate expand(NginxDirective directive, String text, String missing, Map<String, ValueTemplate> known) {
        ValueTemplate template = NginxVariables.outside(translation, directive, text, name -> {
            report(directive, name);
            return value(name, missing, known);
        });
        if (template.variables().anyMatch(name -> name.startsWith("query.") || name.startsWith("cookie."))) {
            directive.entry().differs("The names in $arg_NAME and $cookie_NAME are case-sensitive.");
        }
        return template;
    }

    /** Returns one of nginx's own formats as a template. */
    ValueTemplate expandStandard(String text, Map<String, ValueTemplate> known) {
        return NginxVariables.outside(translation, translation.top.block(), text, name -> value(name, "-", known));
    }

    /** Reports how a variable, named in lower case, may differ in this http block. */
    void report(NginxDirective directive, String name) {
        for (Difference difference : DIFFERENCES) {
            if (difference.names().matcher(name).matches()
                    && difference.causes().stream().anyMatch(causes::contains)) {
                directive.entry().differs(difference.message());
            }
        }
    }

    private Optional<ValueTemplate> value(String name, String missing, Map<String, ValueTemplate> known) {
        if (name.startsWith(UPSTREAM_HEADER) && !name.equals(UPSTREAM_HEADER)) {
            String header = name.substring(UPSTREAM_HEADER.length()).replace('_', '-');
            return Optional.of(ValueTemplate.variable("endpoint-header." + header));
        }
        return switch (name) {
            case "server_protocol" -> Optional.of(protocol(missing));
            case "proxy_add_x_forwarded_for" ->
                Optional.of(forwardedFor(translation.lookups.declared(
                        translation.top.block(), Objects.requireNonNull(known.get("remote_addr")))));
            default -> Optional.ofNullable(known.getOrDefault(name, VARIABLES.get(name)));
        };
    }

    private ValueTemplate protocol(String missing) {
        ValueTemplate protocol = ValueTemplate.variable("protocol");
        var table = new OutputTable(protocol)
                .entry("HTTP/2", ValueTemplate.literal("HTTP/2.0"))
                .entry("HTTP/3", ValueTemplate.literal("HTTP/3.0"))
                .entry("", ValueTemplate.literal(missing))
                .otherwise(protocol);
        return translation.output.addMap("server-protocol", table.build());
    }

    private ValueTemplate forwardedFor(ValueTemplate client) {
        ValueTemplate sent = ValueTemplate.variable("header.x-forwarded-for");

        var table = new OutputTable(sent)
                .entry("", client)
                .otherwise(sent.plus(", ").plus(client));
        return translation.output.addMap("forwarded-for", table.build());
    }
}
