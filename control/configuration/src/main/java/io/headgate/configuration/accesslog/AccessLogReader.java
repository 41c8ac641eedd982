package io.headgate.configuration.accesslog;

import io.headgate.configuration.model.AccessLogConfig;
import io.headgate.configuration.model.AccessLogConfig.Destination;
import io.headgate.configuration.model.AccessLogConfig.Log;
import io.headgate.configuration.model.AccessLogConfig.OfHost;
import io.headgate.configuration.model.AccessLogConfig.SyslogOptions;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.template.TemplateConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.proxy.accesslog.LogEscape;
import io.headgate.proxy.accesslog.LogTemplate;
import io.headgate.proxy.template.Template;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the access logs of a configuration or a node file. Used for one read. */
public final class AccessLogReader {
    public static final String KEY = "access-log";

    /** Each log of a request is rendered on its event loop. */
    private static final int MAX_LOGS = 16;

    // In the order of their codes (RFC 3164, section 4.1.1), with the names that nginx gives them.
    private static final List<String> FACILITIES = List.of(("kern user mail daemon auth intern lpr news uucp clock"
                    + " authpriv ftp ntp audit alert cron local0 local1 local2 local3 local4 local5 local6 local7")
            .split(" "));
    private static final List<String> SEVERITIES =
            List.of("emerg", "alert", "crit", "error", "warn", "notice", "info", "debug");

    private static final TextRule TAG =
            new TextRule(Pattern.compile("[\\w.-]+"), 32, "up to 32 letters, digits, _, . and -");

    /** Reads the name of a log file, and checks that the configuration may append to it. */
    @FunctionalInterface
    public interface LogFiles {
        /** Returns null after reporting a problem. */
        Destination.@Nullable File read(YamlValue path, boolean isJson);
    }

    private final LogFiles files;
    private final YamlValue.Reader<YamlValue, EndpointAddress> addresses;

    public AccessLogReader(LogFiles files, YamlValue.Reader<YamlValue, EndpointAddress> addresses) {
        this.files = files;
        this.addresses = addresses;
    }

    /**
     * Reads the logs of all levels. Returns null if there is none.
     *
     * @param hosts those of {@code entries} that are valid
     */
    public @Nullable AccessLogConfig read(YamlSection top, List<Named> entries, List<HostConfig> hosts) {
        List<Log> defaults = top.read(KEY, List.of(), this::logs);
        Map<SourcePosition, HostConfig> byPosition = new HashMap<>();
        hosts.forEach(host -> byPosition.put(host.source(), host));
        Map<String, OfHost> byHost = new LinkedHashMap<>();
        for (Named entry : entries) {
            HostConfig host = byPosition.get(entry.keyAt());
            YamlValue own = entry.value().peek(KEY);
            List<Log> logs = own == null ? defaults : logs(own);
            Map<String, List<Log>> routes = routes(entry.value().peek("routes"), host);
            if (host != null && (own != null || !routes.isEmpty())) {
                byHost.put(host.id(), new OfHost(logs, routes));
            }
        }
        var config = new AccessLogConfig(defaults, byHost);
        return config.all().findAny().isPresent() ? config : null;
    }

    private Map<String, List<Log>> routes(@Nullable YamlValue routes, @Nullable HostConfig host) {
        if (routes == null || !(routes.node() instanceof YamlNode.Sequence)) {
            return Map.of();
        }
        Map<String, List<Log>> byName = new LinkedHashMap<>();
        List<YamlValue> items = routes.items();
        for (int i = 0; i < items.size(); i++) {
            YamlValue own = items.get(i).peek(KEY);
            List<Log> logs = own == null ? null : logs(own);
            // A route is missing only if the configuration is invalid.
            if (logs != null && host != null && host.routes().size() == items.size()) {
                byName.put(host.routes().get(i).name(), logs);
            }
        }
        return Collections.unmodifiableMap(byName);
    }

    /** Reads the value of the key: {@code off}, a log, or a list of logs. Invalid ones are reported and left out. */
    public List<Log> logs(YamlValue value) {
        if (isOff(value)) {
            return List.of();
        }
        if (value.isMapping()) {
            Log log = log(value);
            return log == null ? List.of() : List.of(log);
        }
        if (!(value.node() instanceof YamlNode.Sequence)) {
            value.wrong("off, a log such as { path: access.log }, or a list of logs");
            return List.of();
        }
        int count = value.items().size();
        if (count == 0 || count > MAX_LOGS) {
            value.error(Kind.VALUE, count + " logs (expected: 1.." + MAX_LOGS + ", or off)");
        }
        return Objects.requireNonNullElse(value.list(this::log), List.of());
    }

    private static boolean isOff(YamlValue value) {
        return value.isWord("off")
                || (value.node() instanceof YamlNode.Scalar scalar
                        && scalar.kind() == YamlNode.ScalarKind.BOOLEAN
                        && scalar.text().equalsIgnoreCase("false"));
    }

    private @Nullable Log log(YamlValue value) {
        return value.object(section -> {
            YamlValue path = section.find("path");
            YamlValue syslog = section.find("syslog");
            LogTemplate format = section.read("format", AccessLogReader::format);
            // With this escaping, a missing value is empty.
            LogTemplate condition = section.read("if", its -> its.object(keys -> template(keys, LogEscape.JSON)));
            if (section.exactlyOne("path", "syslog") == null) {
                return null;
            }
            if (syslog != null) {
                return syslog.object(keys -> {
                    EndpointAddress address = keys.require("address", addresses);
                    SyslogOptions options = syslogOptions(keys);
                    return address == null
                            ? null
                            : new Log(
                                    section.at(),
                                    value.path(),
                                    new Destination.Syslog(address),
                                    format,
                                    condition,
                                    options);
                });
            }
            Destination destination = Objects.requireNonNull(path).isWord("-")
                    ? new Destination.StandardOutput()
                    : files.read(path, /* isJson= */ format == null);
            return destination == null
                    ? null
                    : new Log(section.at(), value.path(), destination, format, condition, /* syslog= */ null);
        });
    }

    private static SyslogOptions syslogOptions(YamlSection section) {
        String facility = section.read("facility", "local7", value -> value.oneOf(FACILITIES, word -> word));
        String severity = section.read("severity", "info", value -> value.oneOf(SEVERITIES, word -> word));
        return new SyslogOptions(
                8 * FACILITIES.indexOf(facility) + SEVERITIES.indexOf(severity),
                section.read("tag", "headgate", value -> value.text(TAG)),
                section.flag("hostname", true));
    }

    /** Returns null for JSON, or after reporting a problem. */
    private static @Nullable LogTemplate format(YamlValue value) {
        if (value.isMapping()) {
            return value.object(section -> template(
                    section,
                    section.read(
                            "escape",
                            LogEscape.DEFAULT,
                            its -> its.oneOf(
                                    List.of(LogEscape.values()),
                                    escape -> escape.name().toLowerCase(Locale.ROOT)))));
        }
        if (value.isWord("json")) {
            return null;
        }
        if (value.isWord("combined") || value.isWord("common")) {
            return value.isWord("combined") ? LogTemplate.COMBINED : LogTemplate.COMMON;
        }
        if (value.isWord("caddy")) {
            return LogTemplate.CADDY;
        }
        return value.wrong(
                List.of("json", "combined", "common", "caddy"), "json, combined, common, caddy or { template: TEXT }");
    }

    private static @Nullable LogTemplate template(YamlSection section, LogEscape escape) {
        return section.require("template", value -> {
            if (value.node() instanceof YamlNode.Scalar scalar
                    && scalar.text().chars().anyMatch(c -> Character.isISOControl(c) && c != '\t')) {
                return value.error(
                        Kind.VALUE,
                        "a log line cannot contain line breaks or other control characters."
                                + " To fold a long template, begin it with >- in YAML.");
            }
            Template template = TemplateConfig.readText(value, Template.Phase.LOG);
            return template == null ? null : new LogTemplate(template, escape);
        });
    }
}
