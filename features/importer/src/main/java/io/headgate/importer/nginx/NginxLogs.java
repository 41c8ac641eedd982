package io.headgate.importer.nginx;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.HostDefaults;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates {@code access_log} and {@code log_format} of an http block. Confined to one import. */
final class NginxLogs {
    static final String KEY = "access-log";

    private static final String OFF = "off";
    private static final String COMMON =
            "$remote_addr - $remote_user [$time_local] \"$request\" $status $body_bytes_sent";
    private static final String COMBINED = COMMON + " \"$http_referer\" \"$http_user_agent\"";

    /** The variables that have the same value in a log as in a route. */
    private static final Pattern STABLE =
            Pattern.compile("client|peer|host|authority|scheme|method|uri|port|local-address|(header|cookie)\\..*");

    /** @param values of {@code $remote_addr}, and of the variables of {@code set} that the logs read */
    private record Use(List<NginxDirective> directives, String serverName, Map<String, ValueTemplate> values) {}

    private final NginxTranslation translation;
    private final LogVariables variables;
    private final Map<String, NginxDirective> formats = new HashMap<>();
    private final Set<String> assigned;
    private final Set<String> assignedInIfs;
    private final Map<Use, Object> values = new HashMap<>();

    NginxLogs(NginxTranslation translation, NginxScope top) {
        this.translation = translation;
        variables = new LogVariables(translation, top);
        top.block()
                .descendants()
                .filter(directive -> directive.name().equals("log_format"))
                .forEach(format -> formats.put(format.arg(0), format));
        assigned = assignedBy(top.block().descendants());
        assignedInIfs = assignedBy(top.block()
                .descendants()
                .filter(block -> block.name().equals("if"))
                .flatMap(test -> test.children().stream()));
    }

    private static Set<String> assignedBy(Stream<NginxDirective> directives) {
        return directives
                .filter(directive -> directive.name().equals("set"))
                .flatMap(set -> NginxVariables.names(set.arg(0)))
                .collect(Collectors.toSet());
    }

    /** Gives a route the logs of the block in which its request ends. {@link #hoist} removes the repetitions. */
    void addTo(OutputMap route, SymbolicRequest request) {
        route.put(KEY, of(request.scope, request.server.primaryName().text(), name -> assignedValue(request, name)));
    }

    private Optional<ValueTemplate> assignedValue(SymbolicRequest request, String name) {
        if (assignedInIfs.contains(name) && !translation.isRead("$" + name)) {
            // The translation has skipped those conditions.
            return Optional.empty();
        }
        ValueTemplate value = request.variables.get(name);
        if (value == null) {
            // This reports a value that an internal redirect has lost.
            var _ = request.server.variables.isUnsetAt(request.location(), name);
            return Optional.of(ValueTemplate.EMPTY);
        }
        boolean isStable = translation.lookups.variables(value).stream().allMatch(STABLE.asMatchPredicate());
        return Optional.of(value).filter(_ -> isStable && value.toString().matches("[ -~&&[^\"\\\\]]*"));
    }

    /** Moves the most common logs of each host's routes to the host, and those of the http block to the top level. */
    void hoist() {
        OutputMap document = translation.output.document();
        Object shared = of(translation.top, "", _ -> Optional.of(ValueTemplate.EMPTY));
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

    private Object of(NginxScope scope, String serverName, Function<String, Optional<ValueTemplate>> assignedValue) {
        List<NginxDirective> directives = scope.all("access_log");
        boolean usesName = directives.stream().anyMatch(log -> log.arg(0).contains("server_name"));
        Map<String, ValueTemplate> known = new HashMap<>(Map.of("remote_addr", translation.realIp.address(scope)));
        directives.stream()
                .flatMap(log -> Stream.concat(log.option("if").stream(), formatText(log)))
                .flatMap(NginxVariables::names)
                .filter(assigned::contains)
                .forEach(name -> assignedValue.apply(name).ifPresent(value -> known.put(name, value)));
        return values.computeIfAbsent(new Use(directives, usesName ? serverName : "", known), this::translate);
    }

    private Stream<String> formatText(NginxDirective log) {
        NginxDirective format = log.args().size() > 1 && !assigned.isEmpty() ? formats.get(log.arg(1)) : null;
        return format == null ? Stream.empty() : format.args().stream();
    }

    private Object translate(Use use) {
        if (use.directives().isEmpty()) {
            // nginx logs by default, to a file that its build chooses.
            return OutputMap.of("path", "-").put("format", standard("combined", use.values()));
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
        log.put("format", format(directive, use.values()));
        directive.option("if").ifPresent(condition -> {
            ValueTemplate test = variables.expand(directive, condition, /* missing= */ "", use.values());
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
    private Object standard(String name, Map<String, ValueTemplate> known) {
        return RealIp.CLIENT.equals(known.get("remote_addr"))
                ? name
                : OutputMap.of(
                        "template",
                        variables
                                .expandStandard(name.equals("common") ? COMMON : COMBINED, known)
                                .toString());
    }

    private Object format(NginxDirective log, Map<String, ValueTemplate> known) {
        String name = log.args().size() > 1 && !log.arg(1).contains("=") ? log.arg(1) : "combined";
        NginxDirective format = formats.get(name);
        if (format == null) {
            if (!name.equals("combined")) {
                log.entry().differs("The source does not define the format " + name + ", so the log is combined.");
            }
            return standard("combined", known);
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
            return standard(text.equals(COMMON) ? "common" : "combined", known);
        }
        OutputMap value =
                OutputMap.of("template", template(format, text, isJson, known).toString());
        return isJson ? value.put("escape", "json") : value;
    }

    /** A variable without an equivalent keeps its place in the line, and is written as one without a value. */
    private ValueTemplate template(
            NginxDirective format, String text, boolean isJson, Map<String, ValueTemplate> known) {
        if (text.contains("\n")) {
            format.entry().differs("An entry is one line, so line breaks become spaces.");
        }
        String missing = isJson ? "" : "-";
        return variables
                .expand(format, text.replaceAll("\\r?\\n", " "), missing, known)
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
