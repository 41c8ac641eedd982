package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.KeywordOptions.Option;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.WholeRegex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates the health checks of a backend. Confined to one import. */
final class BackendHealth {
    private static final Pattern CHECK_OPTION =
            Pattern.compile("httpchk|smtpchk|ssl-hello-chk|(tcp|external|mysql|pgsql|redis|ldap|spop)-check");
    private static final Pattern CONNECT_VALUES = Pattern.compile("port|addr|sni|alpn|proto|comment");
    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);
    private static final Duration MAX_INTERVAL = Duration.ofHours(1);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);

    private static final int MAX_STEPS = 32;
    private static final int MAX_STEP_CHARACTERS = 1_024;

    private final HaproxyFile file;
    private final HaproxySection backend;
    private final List<BackendServer> servers;
    private final OutputMap health = new OutputMap();
    private final List<OutputMap> steps = new ArrayList<>();

    BackendHealth(HaproxyFile file, HaproxySection backend, List<BackendServer> servers) {
        this.file = file;
        this.backend = backend;
        this.servers = servers;
    }

    /** Adds the key {@code health} if any server is checked. */
    void addTo(OutputMap pool) {
        List<BackendServer> checked =
                servers.stream().filter(server -> server.options().has("check")).toList();
        if (checked.isEmpty()) {
            return;
        }
        servers.stream()
                .filter(server -> !server.options().has("check"))
                .forEach(server -> server.line().entry().differs("Headgate checks all endpoints of a pool."));
        BackendServer model = checked.getFirst();
        KeywordOptions connect = kind();
        connect.get("port").ifPresent(port -> health.put("port", port.number()));
        if (!health.has("command")) {
            connection(model, connect, pool);
        }
        schedule(model.options());
        pool.put("health", health);
    }

    /** Adds what is specific to one endpoint. */
    void addTo(OutputMap endpoint, BackendServer server) {
        if (!health.isEmpty() && !health.has("port") && !health.has("command")) {
            server.options().get("port").ifPresent(port -> endpoint.put("health-port", port.number()));
        }
    }

    /** Writes what the check does, and returns the options of its {@code connect} rule. */
    private KeywordOptions kind() {
        Optional<HaproxyDirective> option = backend.directives().reversed().stream()
                .filter(line ->
                        line.is("option") && CHECK_OPTION.matcher(line.word(1)).matches())
                .findFirst();
        option.ifPresent(line -> line.entry().translated());
        String kind = option.map(line -> line.word(1)).orElse("tcp-check");
        Optional<HaproxyDirective> command = backend.use("external-check command");
        if (kind.equals("httpchk")) {
            request(option.orElseThrow());
            return rules("http-check");
        }
        if (kind.equals("external-check") && command.isPresent()) {
            command.get()
                    .entry()
                    .differs("The program gets HAPROXY_SERVER_ADDR and HAPROXY_SERVER_PORT, but no arguments.");
            health.put("command", List.of(command.get().word(2)));
            return new KeywordOptions(List.of());
        }
        health.put("tcp", true);
        switch (kind) {
            case "tcp-check" -> {}
            case "ssl-hello-chk" -> health.put("tls", OutputMap.of("verify", false));
            case "mysql-check", "pgsql-check" -> {
                HaproxyDirective line = option.orElseThrow();
                health.put("tcp", kind.equals("mysql-check") ? "mysql" : "postgresql");
                if (line.is("option " + kind + " user")) {
                    health.put("user", line.word(3));
                    line.entry().differs("The check also passes if the server denies the login.");
                }
            }
            case "redis-check" -> {
                send("*1\r\n$4\r\nPING\r\n", /* isHex= */ false);
                expect("+PONG", /* isHex= */ false);
            }
            case "smtpchk" -> {
                List<String> greeting = option.orElseThrow().wordsFrom(2);
                expect("220", /* isHex= */ false);
                send(
                        (greeting.size() == 2 ? String.join(" ", greeting) : "HELO localhost") + "\r\n",
                        /* isHex= */ false);
                expect("250", /* isHex= */ false);
                send("QUIT\r\n", /* isHex= */ false);
            }
            case "ldap-check" -> {
                // An anonymous simple bind, and the result code for success (RFC 4511, section 4.2).
                send("300c020101600702010304008000", /* isHex= */ true);
                expect("0a0100", /* isHex= */ true);
            }
            default ->
                option.orElseThrow().entry().unsupported("The check only connects. Use health.command for more.");
        }
        KeywordOptions connect = kind.equals("tcp-check") ? rules(kind) : new KeywordOptions(List.of());
        if (!steps.isEmpty()) {
            health.put("tcp", steps);
        }
        return connect;
    }

    private void send(String data, boolean isHex) {
        steps.add(step("send", data, isHex));
    }

    private void expect(String data, boolean isHex) {
        if (!steps.isEmpty()
                && !steps.getLast().has("expect")
                && steps.getLast().has("hex") == isHex) {
            steps.getLast().put("expect", data);
        } else {
            steps.add(step("expect", data, isHex));
        }
    }

    private static OutputMap step(String key, String data, boolean isHex) {
        return isHex ? OutputMap.of(key, data).put("hex", true) : OutputMap.of(key, data);
    }

    /** Adds a {@code tcp-check} rule that sends or expects literal data, and returns whether it is one. */
    private boolean addStep(HaproxyDirective line) {
        boolean expects = line.is("tcp-check expect");
        String kind = line.word(expects ? 2 : 1);
        if (!kind.matches(expects ? "r?string|binary" : "send|send-binary") || steps.size() >= MAX_STEPS) {
            return false;
        }
        String data = line.word(expects ? 3 : 2);
        if (data.isEmpty()
                || data.length() > MAX_STEP_CHARACTERS
                || (kind.equals("rstring") && !WholeRegex.quote(data).equals(data))) {
            return false;
        }
        if (data.matches("(?is)auth\\s.*")) {
            line.entry().differs("The output contains this password.");
        }
        if (expects) {
            expect(data, kind.equals("binary"));
        } else {
            send(data, kind.equals("send-binary"));
        }
        return true;
    }

    private void request(HaproxyDirective option) {
        List<String> words = option.wordsFrom(2);
        health.put("http", words.isEmpty() ? "/" : words.get(Math.min(1, words.size() - 1)));
        health.put("method", words.size() > 1 ? words.getFirst() : "OPTIONS").put("status", "200-399");
        // Before version 2.2, headers were appended to the version.
        String.join(" ", option.wordsFrom(4))
                .lines()
                .skip(1)
                .map(line -> line.split(":", 2))
                .forEach(field -> {
                    if (field.length == 2) {
                        header(field[0], field[1].strip());
                    }
                });
    }

    private KeywordOptions rules(String keyword) {
        var connect = new KeywordOptions(List.of());
        Set<String> seen = new HashSet<>();
        boolean isFirstConnection = true;
        for (HaproxyDirective line : backend.ownOrInherited(keyword)) {
            String rule = line.word(1);
            line.entry().translated();
            if (rule.equals("connect") && seen.add(rule)) {
                connect = KeywordOptions.of(line, 2, CONNECT_VALUES);
                connect.account(Pattern.compile("port|ssl|sni|alpn|default|comment|linger|send-proxy"));
            } else if (line.is("http-check send") && seen.add(rule)) {
                send(line);
            } else if (line.is("http-check expect")) {
                expect(line, /* isFirst= */ seen.add(rule));
            } else if (!rule.equals("comment") && !(line.is("tcp-check") && isFirstConnection && addStep(line))) {
                isFirstConnection &= !rule.equals("connect");
                line.entry()
                        .unsupported(
                                "A check is one request, or one connection with literal data. Use health.command for more.");
            }
        }
        return connect;
    }

    private void send(HaproxyDirective line) {
        for (int i = 2; i < line.words().size(); i += 2) {
            switch (line.word(i)) {
                case "meth" -> health.put("method", line.word(i + 1));
                case "uri" -> health.put("http", line.word(i + 1));
                case "hdr" -> header(line.word(++i), line.word(i + 1));
                case "ver", "comment" -> {}
                default -> line.entry().unsupported("A check cannot send " + line.word(i) + ".");
            }
        }
    }

    private void header(String name, String value) {
        if (name.equalsIgnoreCase("host")) {
            health.put("host", value.replaceFirst(":[0-9]+$", ""));
        } else if (!name.matches("(?i)connection|content-length|te|upgrade")) {
            health.map("headers").put(name.toLowerCase(Locale.ROOT), value);
        }
    }

    private void expect(HaproxyDirective line, boolean isFirst) {
        boolean negated = line.word(2).equals("!");
        String kind = line.word(negated ? 3 : 2);
        String pattern = line.word(negated ? 4 : 3);
        boolean isText = kind.equals("string")
                || (kind.equals("rstring") && WholeRegex.quote(pattern).equals(pattern));
        Optional<WholeRegex> regex = WholeRegex.ofSearch(pattern, /* ignoreCase= */ false);
        if (isText && !negated && !health.has("body")) {
            health.put("body", pattern);
            if (isFirst) {
                health.put("status", "200-599");
            }
        } else if (kind.equals("status") && pattern.matches("[0-9]{3}([-,][0-9]{3})*")) {
            health.put("status", statuses(status -> isListed(status, pattern) != negated));
        } else if (kind.equals("rstatus") && regex.isPresent()) {
            health.put(
                    "status",
                    statuses(
                            status -> String.valueOf(status).matches(regex.get().regex()) != negated));
        } else {
            line.entry().unsupported("A check can expect statuses, and one literal text in the body.");
        }
    }

    private static boolean isListed(int status, String list) {
        return Stream.of(list.split(",", -1))
                .anyMatch(range -> status >= Integer.parseInt(range.substring(0, 3))
                        && status <= Integer.parseInt(range.substring(range.length() - 3)));
    }

    /** Returns the accepted statuses as text such as {@code 200-299,404}. */
    private static String statuses(IntPredicate accepts) {
        var ranges = new StringJoiner(",");
        for (int status = 200; status < 600; status++) {
            if (accepts.test(status)) {
                int first = status;
                while (status < 599 && accepts.test(status + 1)) {
                    status++;
                }
                ranges.add(first == status ? String.valueOf(first) : first + "-" + status);
            }
        }
        return ranges.toString();
    }

    /** HAProxy uses the server's TLS and PROXY settings for a check only if that goes to the server's own port. */
    private void connection(BackendServer model, KeywordOptions connect, OutputMap pool) {
        KeywordOptions options = model.options();
        boolean isSeparate = options.has("port") || connect.has("port");
        if (options.has("check-ssl") || connect.has("ssl")) {
            if (!pool.has("tls")) {
                health.put("tls", model.tls(file));
            }
        } else if (pool.has("tls") && isSeparate) {
            health.put("tls", "off");
        }
        if (pool.has("proxy-protocol") && isSeparate) {
            health.put("proxy-protocol", options.has("check-send-proxy") || connect.has("send-proxy"));
        }
    }

    private void schedule(KeywordOptions options) {
        Duration interval = options.get("inter").map(Option::time).orElse(Duration.ofSeconds(2));
        interval = Collections.min(List.of(Collections.max(List.of(interval, MIN_INTERVAL)), MAX_INTERVAL));
        Duration timeout = Collections.min(List.of(backend.timeout("check").orElse(interval), interval, MAX_TIMEOUT));
        if (backend.timeout("check").filter(timeout::equals).isEmpty()) {
            backend.use("timeout check")
                    .ifPresent(line -> line.entry().differs("It is reduced to the check interval."));
        }
        health.put("interval", interval).put("timeout", timeout);
        options.get("fall").ifPresent(count -> health.put("unhealthy", Math.clamp(count.number(), 1, 100)));
        options.get("rise").ifPresent(count -> health.put("healthy", Math.clamp(count.number(), 1, 100)));
        Stream.of("fastinter", "downinter")
                .flatMap(name -> options.get(name).stream())
                .forEach(option -> option.entry().differs("Headgate checks at one interval, that of inter."));
    }
}
