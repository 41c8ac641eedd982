package io.headgate.importer.nginx.health;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputMap;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Translates {@code check} of nginx_upstream_check_module, which Tengine includes. Stateless. */
final class UpstreamCheck {
    private static final Pattern REQUEST =
            Pattern.compile("([A-Z]{1,32}) (/[!-~]{0,1000}) HTTP/1\\.[01] *\r?\n(.*)", Pattern.DOTALL);
    private static final Pattern HOST = Pattern.compile("(?i)host: *([a-z0-9]+(?:[.-][a-z0-9]+){0,30})");

    private UpstreamCheck() {}

    /** Gives a pool the check in its upstream block. */
    static void addTo(OutputMap pool, NginxScope upstream, NginxDirective check) {
        OutputMap health;
        switch (check.use().option("type").orElse("tcp")) {
            case "tcp" -> health = OutputMap.of("tcp", true);
            case "http" -> health = request(upstream);
            default -> {
                check.entry().differs("Headgate checks only that the server accepts connections.");
                health = OutputMap.of("tcp", true);
            }
        }
        int port = number(check, "port", 0);
        if (port > 0) {
            health.put("port", port);
        }
        health.put("unhealthy", Math.clamp(number(check, "fall", 5), 1, 100))
                .put("healthy", Math.clamp(number(check, "rise", 2), 1, 100));
        NginxHealthChecks.addTo(
                pool, health, check, number(check, "interval", 30_000), number(check, "timeout", 1_000));
    }

    private static int number(NginxDirective check, String option, int otherwise) {
        return check.option(option).map(text -> NginxValues.number(check, text)).orElse(otherwise);
    }

    private static OutputMap request(NginxScope upstream) {
        OutputMap health = OutputMap.of("http", "/");
        upstream.use("check_http_send").ifPresent(send -> {
            Matcher request = REQUEST.matcher(send.arg(0));
            if (!request.matches()) {
                send.entry().unsupported("Set the path in the pool's health.http.");
                return;
            }
            health.put("http", request.group(2));
            if (!request.group(1).equals("GET")) {
                health.put("method", request.group(1));
            }
            request.group(3)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.matches("(?i)|connection:.*"))
                    .forEach(line -> {
                        Matcher host = HOST.matcher(line);
                        if (host.matches()) {
                            health.put("host", host.group(1));
                        } else {
                            send.entry().differs("The check sends only the request line and a Host without a port.");
                        }
                    });
        });
        String statuses = upstream.use("check_http_expect_alive").map(NginxDirective::args).orElse(List.of()).stream()
                .filter(name -> name.matches("http_[2-5]xx"))
                .map(name -> name.replaceFirst("http_(.)xx", "$100-$199"))
                .collect(Collectors.joining(","));
        return health.put("status", statuses.isEmpty() ? "200-399" : statuses);
    }
}
