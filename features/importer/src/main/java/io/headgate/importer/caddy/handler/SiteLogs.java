package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.ValueTemplate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Translates the {@code log} directives of a site into the key {@code access-log}. Stateless. */
final class SiteLogs {
    static final String KEY = "access-log";

    /** The fields of Caddy's access log that Headgate has, so that filters and parsers for it keep working. */
    private static final String FORMAT = "{'level':'info','ts':${time},'logger':'http.log.access',"
            + "'msg':'handled request',"
            + "'request':{'remote_ip':'${peer}','client_ip':'${client}','proto':'${protocol}','method':'${method}',"
            + "'host':'${authority}','uri':'${uri}','headers':{'User-Agent':['${header.user-agent}'],"
            + "'Referer':['${header.referer}']}},'bytes_read':${request-bytes},'user_id':'${auth.user}',"
            + "'duration':${duration},'size':${response-bytes},'status':${status}}";

    private SiteLogs() {}

    /** Returns the value of the key, unless the site logs nothing. */
    static Optional<Object> of(CaddyDirective site, SiteContext context) {
        List<OutputMap> logs = site.children("log").stream()
                .flatMap(log -> translate(log, context).stream())
                .distinct()
                .toList();
        return logs.isEmpty() ? Optional.empty() : Optional.of(logs.size() == 1 ? logs.getFirst() : logs);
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

    private static OutputMap json(String format) {
        return OutputMap.of("template", format.replace('\'', '"')).put("escape", "json");
    }
}
