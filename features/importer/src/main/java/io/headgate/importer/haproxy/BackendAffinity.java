package io.headgate.importer.haproxy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.haproxy.syntax.KeywordOptions;
import io.headgate.importer.output.AcceptedValues;
import io.headgate.importer.output.OutputMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates how a backend selects a server: {@code balance}, {@code cookie} and the rules of {@code stick}.
 *
 * @param isTcp whether requests are not parsed, so that only the client's address can be a key
 */
record BackendAffinity(HaproxySection backend, List<BackendServer> servers, boolean isTcp) {
    private static final Pattern COOKIE_VALUES = Pattern.compile("domain|maxidle|maxlife|attr");
    private static final Pattern SOURCE = Pattern.compile("src(?:,ipmask\\(([0-9]{1,2})(?:,([0-9]{1,3}))?\\))?");
    private static final Pattern HEADER =
            Pattern.compile("(?:req\\.)?f?hdr(?:_ip)?\\(([\\w-]{1,100})(?:,-?1)?\\)(?:,lower)?");
    private static final Pattern COOKIE = Pattern.compile("(?:re[qs]\\.|s|set-)?cook(?:ie)?\\(([\\w.-]{1,100})\\)");

    /** The usual fetches for the session id in a TLS handshake. */
    private static final Pattern TLS_SESSION = Pattern.compile("(re[qs]\\.)?payload_lv\\(43,1\\)|ssl_fc_session_id");

    /** Keys that are the same for all clients. */
    private static final Pattern CONSTANT = Pattern.compile("dst|dst_port|be_id|always_true|(int|str|bool)\\(.*\\)");

    /** Adds {@code policy}, {@code hash} and {@code persistence}. */
    void addTo(OutputMap pool) {
        backend.use("balance").filter(line -> line.words().size() > 1).ifPresent(line -> policy(line, pool));
        if (!isTcp) {
            backend.use("cookie").ifPresent(line -> cookie(line, pool));
        }
        for (HaproxyDirective line : backend.all("stick")) {
            stick(line, pool);
        }
        for (HaproxyDirective line : backend.all("appsession")) {
            line.entry().translated();
            ownCookie(line.word(1) + "-endpoint", line, pool);
        }
        for (HaproxyDirective line : backend.directives()) {
            if (line.is("option persist") || line.word(0).matches("(force|ignore)-persist")) {
                if (pool.has("persistence")) {
                    line.entry().unsupported("Persistence applies to every request, while the endpoint is available.");
                } else {
                    line.entry().unnecessary("The backend has no persistence.");
                }
            }
        }
    }

    /** Returns whether all clients get the same server. */
    boolean usesOneServer() {
        return backend.use("balance").filter(line -> line.is("balance first")).isPresent()
                || backend.all("stick").stream()
                        .anyMatch(line -> CONSTANT.matcher(line.word(2)).matches());
    }

    int activeServers() {
        return (int) servers.stream()
                .filter(server -> !server.options().has("backup"))
                .count();
    }

    private void policy(HaproxyDirective line, OutputMap pool) {
        String algorithm = line.word(1);
        switch (algorithm.replaceFirst("\\(.*", "")) {
            case "roundrobin", "static-rr" -> {}
            case "first" ->
                line.entry()
                        .differs("A server gets requests only while those before it are down, not when they are full.");
            case "leastconn" -> pool.put("policy", "least-request");
            case "random" -> pool.put("policy", "random");
            case "source" -> hash("src", line, pool);
            case "uri" -> hash("path", line, pool);
            case "hash" -> hash(line.word(2), line, pool);
            default -> hash(algorithm, line, pool);
        }
    }

    private void hash(String expression, HaproxyDirective line, OutputMap pool) {
        Optional<String> key = hashKey(expression);
        if (key.isEmpty()) {
            reportUnlessOneServer(line, "The pool uses round-robin. Choose another policy if that does not suit.");
        } else if (!isTcp || key.get().equals("source")) {
            // Without the sample, HAProxy uses round-robin too.
            pool.put("policy", "maglev").put("hash", key.get());
        }
    }

    private static Optional<String> hashKey(String expression) {
        Matcher header = HEADER.matcher(expression);
        Matcher cookie = COOKIE.matcher(expression);
        if (header.matches()) {
            return Optional.of("header:" + header.group(1));
        }
        if (cookie.matches()) {
            return Optional.of("cookie:" + cookie.group(1));
        }
        return Optional.ofNullable(Map.of("src", "source", "path", "path").get(expression));
    }

    private void reportUnlessOneServer(HaproxyDirective line, String advice) {
        if (servers.size() == 1 && servers.getFirst().line().is("server")) {
            line.entry().unnecessary("The backend has only one server.");
        } else {
            line.entry().unsupported(advice);
        }
    }

    private void cookie(HaproxyDirective line, OutputMap pool) {
        var options = KeywordOptions.of(line, 2, COOKIE_VALUES);
        if (!hasCookieValues(line, servers)) {
            line.entry().differs("No server has a cookie value, so there is no persistence.");
            return;
        }
        // In the other modes, the cookie of this name is the application's.
        ownCookie(line.word(1) + (options.has("insert") ? "" : "-endpoint"), line, pool);
        options.get("maxlife").ifPresent(life -> {
            // Unlike other times, this one is in seconds by default.
            Duration time = line.time(life.value() + (life.value().matches("[0-9]+") ? "s" : ""));
            pool.map("persistence")
                    .put("ttl", AcceptedValues.within(time, Duration.ofSeconds(1), Duration.ofDays(365), line.entry()));
        });
    }

    private static void ownCookie(String preferred, HaproxyDirective line, OutputMap pool) {
        if (!pool.map("persistence").has("cookie")) {
            pool.put("persistence", OutputMap.of("cookie", TextRule.TOKEN.accepts(preferred) ? preferred : "endpoint"));
        }
        line.entry()
                .differs("Headgate sets a signed cookie "
                        + pool.map("persistence").get("cookie") + ", so existing sessions are balanced again.");
    }

    private void stick(HaproxyDirective line, OutputMap pool) {
        String key = line.word(2);
        Matcher source = SOURCE.matcher(key);
        Matcher header = HEADER.matcher(key);
        Matcher cookie = COOKIE.matcher(key);
        if (CONSTANT.matcher(key).matches()) {
            stickAll(line);
        } else if (source.matches()) {
            stickBy(OutputMap.of("source", prefixes(source)), "source", line, pool);
        } else if (TLS_SESSION.matcher(key).matches()) {
            line.entry().differs("A client keeps its endpoint by its address, and not by its TLS session.");
            stickBy(OutputMap.of("source", true), "source", line, pool);
        } else if (!isTcp && header.matches()) {
            stickBy(OutputMap.of("header", header.group(1)), "header:" + header.group(1), line, pool);
        } else if (!isTcp && cookie.matches()) {
            ownCookie(cookie.group(1) + "-endpoint", line, pool);
        } else {
            reportUnlessOneServer(
                    line, "A pool's persistence follows the client's address, a header or Headgate's cookie.");
        }
    }

    /** With one active server, the rule's only effect is that clients stay on a backup. Headgate cannot do that. */
    private void stickAll(HaproxyDirective line) {
        if (activeServers() > 1) {
            line.entry().differs("All clients get the first server that is up, and return to it when it recovers.");
        } else {
            reportUnlessOneServer(line, "New clients leave a backup as soon as the server recovers.");
        }
    }

    private static Object prefixes(Matcher source) {
        if (source.group(1) == null) {
            return true;
        }
        OutputMap prefixes = OutputMap.of("prefix4", Math.clamp(Integer.parseInt(source.group(1)), 8, 32));
        return source.group(2) == null
                ? prefixes
                : prefixes.put("prefix6", Math.clamp(Integer.parseInt(source.group(2)), 16, 128));
    }

    /** A pool has one kind of persistence. A second key selects the endpoint for the clients that lack the first. */
    private void stickBy(OutputMap persistence, String hash, HaproxyDirective line, OutputMap pool) {
        line.entry().translated();
        if (line.words().contains("if") || line.words().contains("unless")) {
            line.entry().differs("It applies to all clients, regardless of its condition.");
        }
        if (!pool.has("persistence")) {
            pool.put("persistence", persistence);
        } else if (!persistence.equals(pool.get("persistence"))) {
            if (pool.has("hash") && !hash.equals(pool.get("hash"))) {
                reportUnlessOneServer(line, "A pool has one key for persistence, and one for its hash.");
                return;
            }
            line.entry().differs("A client without the other key gets its endpoint by a hash of this one.");
            pool.put("policy", "maglev").put("hash", hash);
        }
    }

    private static boolean hasCookieValues(HaproxyDirective cookie, List<BackendServer> servers) {
        return cookie.wordsFrom(2).contains("dynamic")
                || servers.stream().anyMatch(server -> server.options().has("cookie"));
    }

    /** Returns the header with which HAProxy deletes its persistence cookie if the servers have no values for it. */
    static Optional<String> expiredCookie(HaproxySection backend) {
        return backend.use("cookie")
                .filter(line -> line.words().contains("insert") && !line.words().contains("postonly"))
                .filter(line -> !hasCookieValues(line, BackendServer.of(backend)))
                .map(line -> {
                    var options = KeywordOptions.of(line, 2, COOKIE_VALUES);
                    return line.word(1) + "=; Expires=Thu, 01-Jan-1970 00:00:01 GMT; path=/"
                            + (options.has("domain") ? "; domain=" + options.value("domain") : "")
                            + (options.has("httponly") ? "; HttpOnly" : "")
                            + (options.has("secure") ? "; Secure" : "")
                            + (options.has("attr") ? "; " + options.value("attr") : "");
                })
                .filter(TextRule.FIELD_VALUE::accepts);
    }
}
