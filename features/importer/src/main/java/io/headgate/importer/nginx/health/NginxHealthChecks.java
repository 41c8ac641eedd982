package io.headgate.importer.nginx.health;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Translates {@code health_check} and {@code match}. A check stands beside a {@code *_pass}, but applies to every use
 * of that upstream. Confined to one import.
 */
public final class NginxHealthChecks {
    private static final long MAX_INTERVAL_MILLIS = 3_600_000;
    private static final long MAX_TIMEOUT_MILLIS = 600_000;

    /** A regular expression that only searches a text. */
    private static final String PLAIN_TEXT = "[ -~&&[^\\\\^$|?*+()\\[\\]{}]]{1,1024}";

    private final NginxScope top;

    /** The block that has the check, by the name of the upstream in lower case. */
    private final Map<String, NginxScope> checks = new HashMap<>();

    /** @param top an http or stream block */
    public NginxHealthChecks(NginxScope top) {
        this.top = top;
        collect(top);
    }

    private void collect(NginxScope scope) {
        for (NginxDirective check : scope.own("health_check")) {
            Optional<String> upstream = scope.block().children().stream()
                    .filter(directive -> directive.name().endsWith("_pass"))
                    .map(pass -> pass.arg(0).replaceFirst("^\\w+://", "").replaceFirst("(?<=.)[/$].*", ""))
                    .filter(name -> top.own("upstream").stream()
                            .anyMatch(block -> block.arg(0).equalsIgnoreCase(name)))
                    .findFirst();
            if (upstream.isEmpty()) {
                check.entry().unsupported("Its block names no upstream of these files. Set the pool's health.");
            } else {
                NginxScope first = checks.computeIfAbsent(upstream.get().toLowerCase(Locale.ROOT), _ -> scope);
                if (first.own("health_check").getFirst().args().equals(check.args())) {
                    check.use();
                } else {
                    check.entry().unsupported("A pool has one health check, and the upstream has an earlier one.");
                }
            }
        }
        scope.own("server", "location").forEach(block -> collect(scope.enter(block)));
    }

    /** Gives a pool the check of its upstream, if that has one. */
    public void addTo(OutputMap pool, NginxDirective upstream) {
        NginxScope scope = checks.get(upstream.arg(0).toLowerCase(Locale.ROOT));
        if (scope == null) {
            upstream.children("check").forEach(check -> UpstreamCheck.addTo(pool, top.enter(upstream), check));

            return;
        }
        NginxDirective check = scope.own("health_check").getFirst();
        boolean isStream = top.block().name().equals("stream");
        OutputMap health = isStream ? connection(check) : request(check, scope);
        check.option("port").ifPresent(port -> health.put("port", NginxValues.number(check, port)));
        long interval =
                NginxValues.time(check, check.option("interval").orElse("5s")).toMillis();
        long timeout = scope.use("health_check_timeout")
                .map(it -> NginxValues.time(it).toMillis())
                .orElse(isStream ? 5_000L : 60_000L);
        health.put("unhealthy", count(check, "fails")).put("healthy", count(check, "passes"));
        addTo(pool, health, check, interval, timeout);
    }

    static void addTo(OutputMap pool, OutputMap health, NginxDirective check, long intervalMillis, long timeoutMillis) {
        long interval = Math.clamp(intervalMillis, 100, MAX_INTERVAL_MILLIS);
        if (timeoutMillis > interval) {
            check.entry().differs("A check fails if it takes longer than its interval.");
        }
        health.put("interval", Duration.ofMillis(interval))
                .put(
                        "timeout",
                        Duration.ofMillis(Math.clamp(timeoutMillis, 10, Math.min(interval, MAX_TIMEOUT_MILLIS))));
        // nginx sends nothing to a server that fails its check.
        pool.put("health", health).put("panic", "0%").put("when-all-down", "refuse");
    }

    private static int count(NginxDirective check, String option) {
        return Math.clamp(NginxValues.number(check, check.option(option).orElse("1")), 1, 100);
    }

    private OutputMap request(NginxDirective check, NginxScope scope) {
        if (check.args().contains("type=grpc")) {
            if (check.option("grpc_status").isPresent()) {
                check.entry().differs("Headgate checks only that the server accepts connections.");
                return OutputMap.of("tcp", true);
            }
            return OutputMap.of("grpc", check.option("grpc_service").orElse(""));
        }
        OutputMap health = OutputMap.of("http", check.option("uri").orElse("/"));
        scope.all("proxy_set_header").stream()
                .filter(header -> header.arg(0).equalsIgnoreCase("host") && TextRule.HOST.accepts(header.arg(1)))
                .forEach(header -> health.put("host", header.arg(1)));
        if (check.option("match").isEmpty()) {
            return health.put("status", "200-399");
        }
        health.put("status", "200-599");
        for (NginxDirective test : tests(check)) {
            if (test.name().equals("status") && !statuses(test).isEmpty()) {
                health.put("status", statuses(test.use()));
            } else if (test.name().equals("body")
                    && test.arg(0).equals("~")
                    && test.arg(1).matches(PLAIN_TEXT)) {
                health.put("body", test.use().arg(1));
            } else {
                test.entry().unsupported("A health check tests the status, and searches the body for a fixed text.");
            }
        }
        return health;
    }

    private static String statuses(NginxDirective test) {
        var statuses = new BitSet();
        for (String range : test.args()) {
            if (range.matches("[1-5]\\d\\d(-[1-5]\\d\\d)?")) {
                int first = Integer.parseInt(range.substring(0, 3));
                statuses.set(first, Math.max(first, Integer.parseInt(range.substring(range.length() - 3))) + 1);
            } else if (!range.equals("!")) {
                throw test.invalid(range + " (expected: a status, or a range such as 200-399)");
            }
        }
        if (test.arg(0).equals("!")) {
            statuses.flip(200, 600);
        }
        List<String> ranges = new ArrayList<>();
        int first = statuses.nextSetBit(200);
        while (first >= 0) {
            int end = statuses.nextClearBit(first);
            ranges.add(end == first + 1 ? String.valueOf(first) : first + "-" + (end - 1));
            first = statuses.nextSetBit(end);
        }
        return String.join(",", ranges);
    }

    private OutputMap connection(NginxDirective check) {
        var step = new OutputMap();
        for (NginxDirective test : tests(check)) {
            boolean isFixed = test.args().size() == 1
                    ? test.arg(0).matches("[^\\\\]{1,1024}")
                    : test.arg(0).equals("~") && test.arg(1).matches(PLAIN_TEXT);
            if (isFixed && test.name().matches("send|expect")) {
                step.put(test.name(), test.use().lastArg());
            } else {
                test.entry().unsupported("Write the text as the health check's send or expect, with hex for bytes.");
            }
        }
        if (!check.args().contains("udp")) {
            return OutputMap.of("tcp", step.isEmpty() ? true : step);
        }
        if (!step.has("send")) {
            step.put("send", "nginx health check");
        }
        return OutputMap.of("udp", step.has("expect") ? step : step.put("reply", false));
    }

    private List<NginxDirective> tests(NginxDirective check) {
        String name = check.option("match").orElse(null);
        Optional<NginxDirective> match = top.own("match").stream()
                .filter(block -> block.arg(0).equals(name))
                .findFirst();
        if (name != null && match.isEmpty()) {
            check.entry().unsupported("Import the file that defines the match too.");
        }
        return match.map(block -> block.use().children()).orElse(List.of());
    }
}
