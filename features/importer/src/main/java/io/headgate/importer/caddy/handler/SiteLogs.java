package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.NoEquivalentException;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.proxy.accesslog.LogTemplate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Translates the {@code log} directives of a site into the key {@code access-log}. Stateless. */
final class SiteLogs {
    static final String KEY = "access-log";

    /** With single quotes, which need no escapes in the expressions below. */
    private static final String FORMAT = LogTemplate.CADDY_TEXT.replace('"', '\'');

    /** The variables that have the same value in a log as at the directive. */
    private static final String APPENDED =
            "(header|cookie)\\..*|host|authority|client|peer|scheme|endpoint|request-id|tls-cipher|hostname";

    private SiteLogs() {}

    /** Returns the value of the key, unless the site logs nothing. */
    static Optional<Object> of(CaddyDirective site, SiteContext context) {
        List<OutputMap> logs = site.children("log").stream()
                .flatMap(log -> translate(log, context).stream())
                .distinct()
                .toList();
        return logs.isEmpty() ? Optional.empty() : Optional.of(logs.size() == 1 ? logs.getFirst() : logs);
    }

    /**
     * Applies {@code log_append} to the JSON logs of a branch.
     *
     * @throws NoEquivalentException if a log cannot have the value
     */
    static void append(CaddyDirective directive, ChainState state) {
        String text = directive.arg(1);
        ValueTemplate value = text.matches(
                        "\\{(upstream_hostport|(rp|http.reverse_proxy).upstream.(hostport|address))}")
                ? ValueTemplate.variable("endpoint")
                : state.placeholders().template(state.request().variables().getOrDefault(text, text));
        if (!(directive.arg(0) + value).matches("[ -~&&[^\"'\\\\]]*")
                || !directive.arg(0).matches("[\\w.-]+")
                || !value.variables().allMatch(name -> name.matches(APPENDED))) {
            throw new NoEquivalentException("Add the field to the log's template.");
        }
        directive.translated();
        Object logs = state.filters().get(KEY);
        if (logs != null) {
            state.filters().put(KEY, withField(logs, ",\"" + directive.arg(0) + "\":\"" + value + "\"}"));
        }
    }

    private static Object withField(Object logs, String end) {
        if (logs instanceof List<?> each) {
            return each.stream().map(log -> withField(log, end)).toList();
        }
        if (!(logs instanceof OutputMap log) || "common".equals(log.get("format"))) {
            return logs;
        }
        String format = log.get("format") instanceof OutputMap own ? String.valueOf(own.get("template")) : FORMAT;
        return log.copy().put("format", json(format.substring(0, format.length() - 1) + end));
    }

    private static Optional<OutputMap> translate(CaddyDirective log, SiteContext context) {
        log.translated();
        // Without options of its own, a site's requests go to the default log.
        List<CaddyDirective> options = !log.children().isEmpty()
                ? log.children()
                : context.globalLogs().stream()
                        .filter(global ->
                                global.args().isEmpty() || global.arg(0).equals("default"))
                        .flatMap(global -> global.children().stream())
                        .toList();
        OutputMap result = OutputMap.of("path", "-");
        Object format = json(FORMAT);
        for (CaddyDirective option : options) {
            switch (option.name()) {
                case "output" -> {
                    if (option.arg(0).equals("discard")) {
                        return Optional.empty();
                    }
                    output(option, context, result);
                }
                case "format" -> format = format(option);
                case "level" -> {
                    String level = option.args().isEmpty() ? "info" : option.arg(0);
                    if (!level.matches("(?i)debug|info|warn|error")) {
                        return Optional.empty();
                    } else if (level.matches("(?i)warn|error")) {
                        var errors = new OutputTable(ValueTemplate.variable("status"))
                                .pattern("5..", ValueTemplate.literal("1"));
                        result.put("if", context.output().addMap("server-error", errors.build()));
                    }
                }
                case "hostnames", "include", "exclude", "sampling" ->
                    option.entry().differs("The log gets every request of the site.");
                default -> option.unsupported("Headgate's access logs have no such setting.");
            }
        }
        log.entry()
                .differs("Lines lack TLS details and most headers, and their level is always info."
                        + ("-".equals(result.get("path"))
                                ? " They go to standard output."
                                : " Rotate the file with logrotate."));
        return Optional.of(result.put("format", format));
    }

    private static void output(CaddyDirective option, SiteContext context, OutputMap log) {
        if (option.arg(0).equals("file") && option.arg(1).contains("{")) {
            option.unsupported("The name of a log file is fixed, so the lines go to standard output.");
        } else if (option.arg(0).equals("file") && !option.arg(1).matches("/dev/std(out|err)")) {
            log.put(
                    "path",
                    context.file().resolveSibling(option.arg(1)).normalize().toString());
        } else if (!option.arg(0).matches("file|stdout|stderr")) {
            option.unsupported("Headgate logs to a file or to syslog, so the lines go to standard output.");
        }
    }

    private static Object format(CaddyDirective option) {
        String words = option.tree().flatMap(each -> each.words().stream()).collect(Collectors.joining(" "));
        if (words.matches("format (transform|single_field|formatted)( \\{?common_log}?)?")) {
            return "common";
        }
        String format = FORMAT;
        if (option.arg(0).equals("filter")) {
            option.entry().differs("A filtered field is left out. Of a filtered URI, that is the query.");
            // The client's text stays out of the log wherever the source may have hidden it.
            for (String field : List.of("remote_ip", "client_ip", "host", "User-Agent", "Referer", "user_id")) {
                if (words.matches("(?is).*[ >]" + field + " .*")
                        || words.matches(
                                field.matches("[A-Z].*") ? "(?s).* request(>headers)? .*" : "(?s).* request .*")) {
                    format = format.replaceFirst("('" + field + "':\\[?')[^']*", "$1");
                }
            }
            format = words.matches("(?s).* request(>uri)? .*")
                    ? format.replace("${uri}", words.contains("request>uri query") ? "${path}" : "")
                    : format;
        } else if (!words.equals("format json")) {
            option.entry().differs("The lines have the default JSON format.");
        }
        return json(format);
    }

    private static Object json(String format) {
        return format.equals(FORMAT)
                ? "caddy"
                : OutputMap.of("template", format.replace('\'', '"')).put("escape", "json");
    }
}
