package io.headgate.importer.haproxy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.haproxy.syntax.KeywordOptions;
import io.headgate.importer.haproxy.syntax.KeywordOptions.Option;
import io.headgate.importer.header.HeaderText;
import io.headgate.importer.output.AcceptedValues;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates the health checks of a backend. Confined to one import. */
final class BackendHealth {
    private static final Pattern CHECK_OPTION =
            Pattern.compile("httpchk|smtpchk|ssl-hello-chk|(tcp|external|mysql|pgsql|redis|ldap|spop)-check");
    private static final Pattern CONNECT_VALUES = Pattern.compile("port|addr|sni|alpn|proto|comment");
    private static final Pattern ABSOLUTE_URL = Pattern.compile("(?s)https?://([^/?]*)(.*)");

    /** The options of {@code expect} that only change messages, or when a rule is evaluated. */
    private static final Pattern EXPECT_OPTION =
            Pattern.compile("min-recv|comment|on-(success|error)|status-code|tout-status");

    /** A regular expression that searches for one literal text. */
    private static final Pattern PLAIN_SEARCH =
            Pattern.compile("(?:\\.\\*)?(?:[^\\\\.^$|?*+()\\[{]|\\\\\\p{Punct})++(?:\\.\\*)?");

    private static final int MAX_STATUS_CHARACTERS = 128;
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(10);
    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);
    private static final Duration MAX_INTERVAL = Duration.ofHours(1);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);

    private static final int MAX_STEPS = 32;
    private static final int MAX_STEP_CHARACTERS = 1_024;

    private final HaproxyFile file;
    private final HaproxySection backend;
    private final List<BackendServer> servers;
    private final Map<HaproxyDirective, BackendServer> checkedByLine = new HashMap<>();
    private final OutputMap health = new OutputMap();
    private final List<OutputMap> steps = new ArrayList<>();

    private BackendHealth(HaproxyFile file, HaproxySection backend, List<BackendServer> servers) {
        this.file = file;
        this.backend = backend;
        this.servers = servers;
        servers.forEach(server -> checkedByLine.put(server.line(), server));
    }

    /** Returns the checks of a backend's servers. If they all {@code track} others, it returns the checks of those. */
    static BackendHealth of(HaproxyFile file, HaproxySection backend, List<BackendServer> servers) {
        List<BackendServer> checked = new ArrayList<>();
        Set<HaproxySection> sections = new HashSet<>();
        for (BackendServer server : servers) {
            String[] name = server.options().value("track").split("/", 2);
            Optional<HaproxySection> section = name.length == 2 ? file.backend(name[0]) : Optional.of(backend);
            if (server.options().has("track") && section.isPresent()) {
                sections.add(section.get());
                BackendServer.of(section.get()).stream()
                        .filter(other -> other.name().equals(name[name.length - 1])
                                && other.options().has("check"))
                        .filter(other ->
                                other.hasFixedAddress(file) || other.address().equals(server.address()))
                        .flatMap(other -> server.checkedAs(other).stream())
                        .limit(1)
                        .forEach(checked::add);
            }
        }
        if (checked.size() == servers.size() && sections.size() == 1) {
            HaproxySection tracked = sections.iterator().next();
            tracked.header().entry().translated();
            servers.forEach(server -> server.line().entry().differs("The pool runs the tracked check itself."));
            return new BackendHealth(file, tracked, checked);
        }
        servers.stream()
                .flatMap(server -> server.options().get("track").stream())
                .forEach(track -> track.entry()
                        .unsupported(
                                "All servers must track the same hosts in one other backend. Give the pool a check."));
        return new BackendHealth(file, backend, servers);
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
        if (servers.stream().noneMatch(BackendServer::isSocket)) {
            connect.get("port").flatMap(BackendHealth::port).ifPresent(port -> health.put("port", port));
        } else {
            connect.get("port").ifPresent(port -> port.entry().unsupported("A Unix socket has no port to check."));
        }
        if (health.has("body") && "HEAD".equals(health.get("method"))) {
            health.put("method", "GET");
            backend.use("option httpchk").ifPresent(line -> line.entry().differs("The check uses GET, to get a body."));
        }
        if (!health.has("command")) {
            connection(model, connect, pool);
        }
        schedule(model.options());
        pool.put("health", health);
    }

    /** Adds what is specific to one endpoint. */
    void addTo(OutputMap endpoint, BackendServer server) {
        if (!health.isEmpty() && !health.has("port") && !health.has("command") && !server.isSocket()) {
            checkedByLine
                    .getOrDefault(server.line(), server)
                    .options()
                    .get("port")
                    .flatMap(BackendHealth::port)
                    .ifPresent(port -> endpoint.put("health-port", port));
        }
    }

    private static Optional<Integer> port(Option port) {
        if (port.value().matches("[0-9]{1,5}") && port.number() >= 1 && port.number() <= AcceptedValues.MAX_PORT) {
            return Optional.of(port.number());
        }
        port.entry().unsupported("The port of a check must be a number from 1 to 65535.");
        return Optional.empty();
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
        if (kind.equals("external-check")
                && command.filter(line -> TextRule.FILE.accepts(line.word(2))).isPresent()) {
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
                if (line.is("option " + kind + " user") && !line.word(3).matches("[ -~]{1,63}")) {
                    line.entry().unsupported("The user of a check has at most 63 ASCII characters.");
                } else if (line.is("option " + kind + " user")) {
                    health.put("user", line.word(3));
                    line.entry().differs("The check also passes if the server denies the login.");
                }
            }
            case "redis-check" -> {
                send("*1\r\n$4\r\nPING\r\n", /* isHex= */ false);
                expect("+PONG", /* isHex= */ false);
            }
            case "smtpchk" -> {
                String greeting = String.join(" ", option.orElseThrow().wordsFrom(2));
                expect("220", /* isHex= */ false);
                send(
                        (greeting.matches("\\S{1,64} .{1,255}") ? greeting : "HELO localhost") + "\r\n",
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
        if (!kind.matches(expects ? "string|binary" : "send|send-binary") || steps.size() >= MAX_STEPS) {
            return false;
        }
        String data = line.word(expects ? 3 : 2);
        if (data.isEmpty()
                || data.length() > MAX_STEP_CHARACTERS
                || (kind.endsWith("binary") && !data.matches("(\\p{XDigit}{2})+"))) {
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
        path(words.isEmpty() ? "/" : words.get(Math.min(1, words.size() - 1)), option);
        method(words.size() > 1 ? words.getFirst() : "OPTIONS", option);
        health.put("status", "200-399");
        if (words.size() == 4 && !words.get(2).contains("\n")) {
            header("host", words.get(3), option);
        }
        // Before version 2.2, headers were appended to the version.
        String.join(" ", option.wordsFrom(4))
                .lines()
                .skip(1)
                .map(line -> line.split(":", 2))
                .forEach(field -> {
                    if (field.length == 2) {
                        header(field[0].strip(), field[1].strip(), option);
                    }
                });
    }

    private void path(String target, HaproxyDirective line) {
        Matcher absolute = ABSOLUTE_URL.matcher(target);
        String path = target;
        if (absolute.matches()) {
            header("host", absolute.group(1), line);
            path = absolute.group(2);
        }
        path = HeaderText.percentEncoded(ValueTemplate.literal(path.equals("*") ? "" : path))
                .text();
        path = path.startsWith("/") ? path : "/" + path;
        if (path.length() > MAX_STEP_CHARACTERS) {
            line.entry().unsupported("The path of a check has at most 1024 characters, so it requests /.");
            path = "/";
        } else if (!path.equals(target)) {
            line.entry().differs("The check requests " + path + ".");
        }
        health.put("http", path);
    }

    private void method(String written, HaproxyDirective line) {
        String method = written.toUpperCase(Locale.ROOT);
        if (!TextRule.METHOD.accepts(method) || method.equals("CONNECT")) {
            line.entry().unsupported("A check cannot have the method " + written + ", so it uses GET.");
            method = "GET";
        } else if (!method.equals(written)) {
            line.entry().differs("The method is sent in upper case.");
        }
        health.put("method", method);
    }

    private KeywordOptions rules(String keyword) {
        var connect = new KeywordOptions(List.of());
        Set<String> seen = new HashSet<>();
        boolean isFirstConnection = true;
        boolean acceptsNotFound = true;
        for (HaproxyDirective written : backend.ownOrInherited(keyword)) {
            HaproxyDirective line = withoutExpectOptions(written);
            String rule = line.word(1);
            line.entry().translated();
            if (rule.equals("connect") && seen.add(rule)) {
                connect = KeywordOptions.of(line, 2, CONNECT_VALUES);
                connect.account(Pattern.compile("port|ssl|sni|alpn|default|comment|linger|send-proxy"));
            } else if (line.is("http-check send") && seen.add(rule)) {
                send(line);
            } else if (line.is("http-check expect")) {
                expect(line, /* isFirst= */ seen.add(rule));
            } else if (line.is("http-check disable-on-404")) {
                line.entry().differs("The status 404 fails the check, so sticky sessions leave the endpoint too.");
                acceptsNotFound = false;
            } else if (!rule.equals("comment") && !(line.is("tcp-check") && isFirstConnection && addStep(line))) {
                isFirstConnection &= !rule.equals("connect");
                line.entry()
                        .unsupported("A check is one request, or one connection with literal data."
                                + " Use health.command for more.");
            }
        }
        if (!acceptsNotFound && health.get("status") instanceof String list && isListed(404, list)) {
            putStatuses(status -> status != 404 && isListed(status, list), backend.header());
        }
        return connect;
    }

    private static HaproxyDirective withoutExpectOptions(HaproxyDirective line) {
        List<String> words = new ArrayList<>(line.words());
        while (line.word(1).equals("expect")
                && words.size() > 4
                && EXPECT_OPTION.matcher(words.get(2)).matches()) {
            words.subList(2, 4).clear();
        }
        int kind = words.indexOf("rstring");
        if (kind > 0
                && kind == words.size() - 2
                && PLAIN_SEARCH.matcher(words.getLast()).matches()) {
            words.set(kind, "string");
            words.set(
                    kind + 1,
                    words.getLast().replaceAll("^\\.\\*|(?<!\\\\)\\.\\*$", "").replaceAll("\\\\(.)", "$1"));
        }
        return new HaproxyDirective(words, line.entry());
    }

    private void send(HaproxyDirective line) {
        for (int i = 2; i < line.words().size(); i += 2) {
            switch (line.word(i)) {
                case "meth" -> method(line.word(i + 1), line);
                case "uri" -> path(line.word(i + 1), line);
                case "hdr" -> header(line.word(++i), line.word(i + 1).strip(), line);
                case "ver", "comment" -> {}
                case "uri-lf" -> {
                    if (line.word(i + 1).contains("%")) {
                        line.entry().unsupported("The path of a check has no variables.");
                    } else {
                        path(line.word(i + 1), line);
                    }
                }
                default -> line.entry().unsupported("A check cannot send " + line.word(i) + ".");
            }
        }
    }

    private void header(String written, String value, HaproxyDirective line) {
        String name = written.toLowerCase(Locale.ROOT).replaceFirst(":$", "");
        String host = value.replaceFirst("\\.?(:[0-9]+)?$", "");
        if (name.equals("host") && TextRule.HOST.accepts(host)) {
            health.put("host", host);
        } else if (HeaderActions.isEditableHeader(name) && TextRule.FIELD_VALUE.accepts(value)) {
            health.map("headers").put(name, value);
        } else if (!HeaderActions.HOP_BY_HOP.matcher(name).matches()) {
            line.entry().unsupported("The check is sent without its header " + written + ", which is malformed.");
        }
    }

    private void expect(HaproxyDirective line, boolean isFirst) {
        boolean negated = line.word(2).equals("!");
        String kind = line.word(negated ? 3 : 2);
        String pattern = line.word(negated ? 4 : 3);
        boolean isText = kind.equals("string");
        Optional<WholeRegex> regex = WholeRegex.ofSearch(pattern, /* ignoreCase= */ false);
        if (isText && !negated && !health.has("body") && pattern.length() <= MAX_STEP_CHARACTERS) {
            health.put("body", pattern);
            if (isFirst) {
                health.put("status", "200-599");
            }
        } else if (kind.equals("status") && pattern.matches("[0-9]{3}([-,][0-9]{3})*")) {
            putStatuses(status -> isListed(status, pattern) != negated, line);
        } else if (kind.equals("rstatus") && regex.isPresent()) {
            putStatuses(status -> String.valueOf(status).matches(regex.get().regex()) != negated, line);
        } else {
            line.entry().unsupported("A check can expect statuses, and one literal text in the body.");
        }
    }

    private static boolean isListed(int status, String list) {
        return Stream.of(list.split(",", -1))
                .anyMatch(range -> status >= Integer.parseInt(range.substring(0, 3))
                        && status <= Integer.parseInt(range.substring(range.length() - 3)));
    }

    /** Writes the accepted statuses as text such as {@code 200-299,404}. */
    private void putStatuses(IntPredicate accepts, HaproxyDirective line) {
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
        if (ranges.length() == 0 || ranges.length() > MAX_STATUS_CHARACTERS) {
            line.entry().unsupported("A check expects a short list of statuses from 200 to 599.");
        } else {
            health.put("status", ranges.toString());
        }
    }

    /** HAProxy uses the server's TLS and PROXY settings for a check only if that goes to the server's own port. */
    private void connection(BackendServer model, KeywordOptions connect, OutputMap pool) {
        KeywordOptions options = model.options();
        boolean isSeparate = connect.has("port")
                || servers.stream().anyMatch(server -> server.options().has("port"));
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
        health.put("interval", interval).put("timeout", Collections.max(List.of(timeout, MIN_TIMEOUT)));
        options.get("fall").ifPresent(count -> health.put("unhealthy", Math.clamp(count.number(), 1, 100)));
        options.get("rise").ifPresent(count -> health.put("healthy", Math.clamp(count.number(), 1, 100)));
        Stream.of("fastinter", "downinter")
                .flatMap(name -> options.get(name).stream())
                .forEach(option -> option.entry().differs("Headgate checks at one interval, that of inter."));
    }
}
