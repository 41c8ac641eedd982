package io.headgate.importer.nginx;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Translates {@code access_log} and {@code log_format} of an http block. Confined to one import. */
final class NginxLogs {
    static final String KEY = "access-log";

    private static final String OFF = "off";
    private static final String COMMON =
            "$remote_addr - $remote_user [$time_local] \"$request\" $status $body_bytes_sent";
    private static final String COMBINED = COMMON + " \"$http_referer\" \"$http_user_agent\"";

    private record Use(List<NginxDirective> directives, String serverName, ValueTemplate client) {}

    private final NginxTranslation translation;
    private final LogVariables variables;
    private final Map<String, NginxDirective> formats = new HashMap<>();
    private final Map<Use, Object> values = new HashMap<>();

    NginxLogs(NginxTranslation translation, NginxScope top) {
        this.translation = translation;
        variables = new LogVariables(translation, top);
        top.block()
                .descendants()
                .filter(directive -> directive.name().equals("log_format"))
                .forEach(format -> formats.put(format.arg(0), format));
    }

    /** Gives a route the logs of the block in which its request ends. {@link #hoist} removes the repetitions. */
    void addTo(OutputMap route, SymbolicRequest request) {
        route.put(KEY, of(request.scope, request.server.primaryName().text()));
    }

    /** Moves the most common logs of each host's routes to the host, and those of the http block to the top level. */
    void hoist() {
        OutputMap document = translation.output.document();
        Object shared = of(translation.top, "");
        if (!shared.equals(OFF)) {
            document.put(KEY, shared);
        }
        for (Object value : document.map("hosts").entries().values()) {
            if (value instanceof OutputMap host && host.get("routes") instanceof List<?> list) {
                List<OutputMap> routes =
                        list.stream().map(OutputMap.class::cast).toList();
                Object common = HostDefaults.mostCommon(routes, KEY).orElse(shared);
                routes.stream().filter(route -> common.equals(route.get(KEY))).forEach(route -> route.remove(KEY));
                if (!common.equals(shared)) {
                    host.remove("routes").put(KEY, common).put("routes", routes);
                }
            }
        }
    }

    private Object of(NginxScope scope, String serverName) {
        List<NginxDirective> directives = scope.all("access_log");
        boolean usesName = directives.stream().anyMatch(log -> log.arg(0).contains("server_name"));
        return values.computeIfAbsent(
                new Use(directives, usesName ? serverName : "", translation.realIp.address(scope)), this::translate);
    }

    private Object translate(Use use) {
        if (use.directives().isEmpty()) {
            // nginx logs by default, to a file that its build chooses.
            return OutputMap.of("path", "-").put("format", standard("combined", use.client()));
        }
        use.directives().forEach(NginxDirective::use);
        if (use.directives().stream().anyMatch(log -> log.arg(0).equals(OFF))) {
            return OFF;
        }
        List<OutputMap> logs = new ArrayList<>();
        use.directives().stream()
                .filter(log -> !log.arg(0).equals("/dev/null"))
                .forEach(log -> ResponseFilters.attempt(() -> logs.add(log(log, use))));
        return logs.isEmpty() ? OFF : logs.size() == 1 ? logs.getFirst() : logs;
    }

    private OutputMap log(NginxDirective directive, Use use) {
        OutputMap log = directive.arg(0).startsWith("syslog:")
                ? OutputMap.of("syslog", syslog(directive))
                : OutputMap.of("path", path(directive, use.serverName()));
        log.put("format", format(directive, use.client()));
        directive.option("if").ifPresent(condition -> {
            ValueTemplate test = variables.expand(directive, condition, /* missing= */ "", use.client());
            // Leaving the log out keeps excluded requests, which may contain secrets, from being written.
            PathCaptures.requireKnown(directive, test);
            log.put("if", OutputMap.of("template", test.toString()));
        });
        if (directive.args().stream().skip(2).anyMatch(option -> option.startsWith("gzip"))) {
            directive.entry().differs("Headgate does not compress the log. Let logrotate do that.");
        }
        return log;
    }

    private String path(NginxDirective directive, String serverName) {
        String path = directive.arg(0);
        if (path.matches("/dev/std(out|err)|/(dev|proc/(self|1))/fd/[12]|stderr")) {
            if (path.matches(".*(err|2)")) {
                directive.entry().differs("The log goes to standard output, not to standard error.");
            }
            return "-";
        }
        if (!serverName.isEmpty()) {
            path = path.replace("${server_name}", serverName).replace("$server_name", serverName);
        }
        String fixed = translation.file(path.replaceAll("\\$(\\w+|\\{\\w+})", "all"));
        if (path.contains("$")) {
            directive.entry().differs("The name of a log does not depend on the request. All go to " + fixed + ".");
        } else if (!path.startsWith("/")) {
            directive.entry().differs("The log is taken to be " + fixed + ". Check that nginx's prefix is the same.");
        }
        return fixed;
    }

    private static OutputMap syslog(NginxDirective directive) {
        OutputMap syslog = OutputMap.of("address", "").put("tag", "nginx");
        for (String parameter : directive.arg(0).substring("syslog:".length()).split(",", -1)) {
            String[] parts = parameter.split("=", 2);
            String value = parts[parts.length - 1];
            switch (parts[0]) {
                case "server" -> syslog.put("address", value.matches("unix:.*|.*:[0-9]+") ? value : value + ":514");
                case "facility", "severity", "tag" -> syslog.put(parts[0], value);
                case "nohostname" -> {
                    if (!directive.arg(0).contains("server=unix:")) {
                        directive.entry().differs("Messages over UDP have the machine's name in their header.");
                    }
                }
                default -> throw directive.invalid(parameter + " (expected: server, facility, severity or tag)");
            }
        }
        return syslog;
    }

    /** Returns the format {@code common} or {@code combined}, which is written out if a map supplies the address. */
    private Object standard(String name, ValueTemplate client) {
        return client.equals(RealIp.CLIENT)
                ? name
                : OutputMap.of(
                        "template",
                        variables
                                .expandStandard(name.equals("common") ? COMMON : COMBINED, client)
                                .toString());
    }

    private Object format(NginxDirective log, ValueTemplate client) {
        String name = log.args().size() > 1 && !log.arg(1).contains("=") ? log.arg(1) : "combined";
        NginxDirective format = formats.get(name);
        if (format == null) {
            if (!name.equals("combined")) {
                log.entry().differs("The source does not define the format " + name + ", so the log is combined.");
            }
            return standard("combined", client);
        }
        Optional<String> escape = format.use().args().stream()
                .skip(1)
                .limit(1)
                .filter(first -> first.startsWith("escape="))
                .findFirst();
        String text = format.args().stream().skip(escape.isPresent() ? 2 : 1).collect(Collectors.joining());
        boolean isJson = escape.equals(Optional.of("escape=json"));
        if (escape.equals(Optional.of("escape=none"))) {
            format.entry().differs("Headgate always escapes the text of clients.");
        }
        if (!isJson && (text.equals(COMBINED) || text.equals(COMMON))) {
            variables.report(format, "remote_user");
            return standard(text.equals(COMMON) ? "common" : "combined", client);
        }
        OutputMap value =
                OutputMap.of("template", template(format, text, isJson, client).toString());
        return isJson ? value.put("escape", "json") : value;
    }

    /** A variable without an equivalent keeps its place in the line, and is written as one without a value. */
    private ValueTemplate template(NginxDirective format, String text, boolean isJson, ValueTemplate client) {
        if (text.contains("\n")) {
            format.entry().differs("An entry is one line, so line breaks become spaces.");
        }
        String missing = isJson ? "" : "-";
        return variables
                .expand(format, text.replaceAll("\\r?\\n", " "), missing, client)
                .replace(name -> {
                    try {
                        PathCaptures.requireKnown(format, ValueTemplate.variable(name));
                        return ValueTemplate.variable(name);
                    } catch (UntranslatableException e) {
                        format.entry().differs(e.advice() + " Its field is empty.");
                        return ValueTemplate.literal(missing);
                    }
                });
    }
}
