package io.headgate.importer.caddy.handler;

import io.headgate.configuration.yaml.ReservedHeaders;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.caddy.request.UrlText;
import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.caddy.syntax.CaddyValues;
import io.headgate.importer.header.HeaderText;
import io.headgate.importer.output.OutputMap;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Collects the options of one {@code reverse_proxy} for active health checks. */
final class HealthOptions {
    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);
    private static final Duration MAX_INTERVAL = Duration.ofHours(1);
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(10);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);
    private static final int MAX_TEXT_LENGTH = 1_024;

    private final OutputMap health = new OutputMap();
    private Duration interval = Duration.ofSeconds(30);
    private Duration timeout = Duration.ofSeconds(5);

    /** Applies an option, or reports it. */
    void apply(CaddyDirective option) {
        switch (option.name()) {
            case "health_uri", "health_path" -> {
                String target = UrlText.target(option.arg(0).replaceFirst("^https?://[^/?]*", ""));
                put("http", target, target.length() <= MAX_TEXT_LENGTH, option);
            }
            case "health_port" -> health.put("port", CaddyValues.number(option, option.arg(0), 1, 65_535));
            case "health_method" -> {
                String method = option.arg(0).toUpperCase(Locale.ROOT);
                put("method", method, TextRule.METHOD.accepts(method), option);
            }
            case "health_interval" -> interval = orDefault(option, interval, MIN_INTERVAL, MAX_INTERVAL);
            case "health_timeout" -> timeout = orDefault(option, timeout, MIN_TIMEOUT, MAX_TIMEOUT);
            case "health_status" ->
                put(
                        "status",
                        option.arg(0).replaceFirst("^(\\d)(xx)?$", "$100-$199"),
                        option.arg(0).matches("[1-5](xx|\\d\\d)?"),
                        option);
            case "health_passes" -> health.put("healthy", CaddyValues.number(option, option.arg(0), 1, 100));
            case "health_fails" -> health.put("unhealthy", CaddyValues.number(option, option.arg(0), 1, 100));
            case "health_body" -> {
                if (option.arg(0).matches("[^\\\\\\[(*+?^$|]*")) {
                    put("body", option.arg(0), option.arg(0).length() <= MAX_TEXT_LENGTH, option);
                } else {
                    option.unsupported("health.body is plain text, not a regular expression.");
                }
            }
            case "health_headers" -> option.children().forEach(this::header);
            default -> option.unsupported("Headgate has no equivalent.");
        }
    }

    /** In Caddy, zero selects the default. */
    private static Duration orDefault(CaddyDirective option, Duration otherwise, Duration min, Duration max) {
        return CaddyValues.duration(option).isZero() ? otherwise : CaddyValues.duration(option, min, max);
    }

    private void put(String key, String value, boolean isValid, CaddyDirective option) {
        if (isValid) {
            health.put(key, value);
        } else {
            option.unsupported("The pool's health." + key + " does not accept this value.");
        }
    }

    private void header(CaddyDirective header) {
        String name = header.name().toLowerCase(Locale.ROOT);
        String value = String.join(", ", header.args()).strip();
        if (name.equals("host")) {
            String host = value.replaceFirst(":\\d+$", "");
            if (!host.equals(value)) {
                header.entry().differs("The check sends Host without the port.");
            }
            put("host", host, TextRule.HOST.accepts(host), header);
        } else if (ReservedHeaders.isFraming(name)) {
            header.entry().differs("Headgate manages the check's connection itself.");
        } else if (TextRule.TOKEN.accepts(name) && TextRule.FIELD_VALUE.accepts(value)) {
            health.map("headers").put(name, value);
        } else {
            header.unsupported(HeaderText.ADVICE);
        }
    }

    /** Returns the value of {@code health}, if the options enable checks. */
    Optional<OutputMap> settings() {
        if (!health.has("http") && !health.has("port")) {
            return Optional.empty();
        }
        return Optional.of(OutputMap.of("http", "/")
                .put("interval", interval)
                .put("timeout", timeout.compareTo(interval) < 0 ? timeout : interval)
                .put("unhealthy", 1)
                .put("healthy", 1)
                .putAll(health));
    }
}
