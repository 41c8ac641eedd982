package io.headgate.configuration.read;

import static io.headgate.configuration.model.HealthCheckConfig.Http.DEFAULT_METHOD;

import io.headgate.configuration.model.HealthCheckConfig;
import io.headgate.configuration.model.HealthCheckConfig.Schedule;
import io.headgate.configuration.model.HealthCheckConfig.StatusRange;
import io.headgate.configuration.model.HealthCheckConfig.Target;
import io.headgate.configuration.model.HealthCheckConfig.TlsMode;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.proxy.script.MysqlScript;
import io.headgate.proxy.script.PostgresqlScript;
import io.headgate.proxy.script.RedisScript;
import io.headgate.proxy.script.SendExpectScript;
import io.headgate.proxy.script.TcpScript;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a pool's health check from the configuration. */
final class HealthCheckReader {

    private static final Pattern STATUSES =
            Pattern.compile("[1-5][0-9]{2}(-[1-5][0-9]{2})?(,[1-5][0-9]{2}(-[1-5][0-9]{2})?)*");

    private static final TextRule STATUS =
            new TextRule(STATUSES, 128, "statuses or ranges within 100..599, such as \"200-299,304\"");

    private static final TextRule SERVICE =
            new TextRule(Pattern.compile("[A-Za-z0-9_.]*"), 256, "a service such as package.Name, or \"\"");

    private static final TextRule BODY = new TextRule(TextRule.ANY.pattern(), 1_024, "text of at most 1024 characters");

    private static final TextRule PAYLOAD =
            new TextRule(Pattern.compile("(?s).+"), 1_024, "text of 1..1024 characters");

    private static final TextRule PAYLOAD_HEX = new TextRule(
            Pattern.compile("(?:[0-9A-Fa-f]{2})+"), 1_024, "1..512 pairs of hexadecimal digits, such as \"1b00\"");

    private static final TextRule USER =
            new TextRule(Pattern.compile("[ -~]+"), 63, "a user name of 1..63 ASCII characters");

    private static final List<String> PRESETS = List.of("postgresql", "mysql", "redis");

    /** Headers that describe the probe's connection or body, which are not configurable. */
    private static final Set<String> RESERVED_HEADERS = Set.of(
            "connection", "content-length", "keep-alive", "proxy-connection", "te", "transfer-encoding", "upgrade");

    private final PoolConfig.Protocol protocol;
    private final boolean hasProxyProtocol;
    private final ReferencedFiles files;

    /**
     * @param protocol the pool's
     * @param hasProxyProtocol whether the pool sends PROXY headers
     */
    HealthCheckReader(PoolConfig.Protocol protocol, boolean hasProxyProtocol, ReferencedFiles files) {
        this.protocol = protocol;
        this.hasProxyProtocol = hasProxyProtocol;
        this.files = files;
    }

    /** Reads a mapping, or the path of an HTTP check alone. */
    @Nullable
    HealthCheckConfig read(YamlValue value) {
        if (value.isMapping()) {
            return value.object(this::health);
        }
        if (!value.isText()) {
            return value.wrongType("a path such as /healthz, or a mapping");
        }
        String path = path(value);
        var target = new Target(null, hasProxyProtocol);
        return path == null
                ? null
                : new HealthCheckConfig.Http(
                        DEFAULT_METHOD, path, Map.of(), StatusRange.DEFAULT, null, null, target, Schedule.DEFAULT);
    }

    private @Nullable HealthCheckConfig health(YamlSection section) {
        Schedule schedule = schedule(section);
        var status = section.read("status", StatusRange.DEFAULT, HealthCheckReader::statuses);
        var body = section.read("body", value -> value.text(BODY));
        var host = section.read("host", value -> value.text(TextRule.HOST));
        String method = section.read("method", DEFAULT_METHOD, HealthCheckReader::method);
        Map<String, String> headers = section.read("headers", Map.of(), HealthCheckReader::headers);
        String user = section.read("user", value -> value.text(USER));
        String kind = section.exactlyOne("http", "tcp", "grpc", "udp", "dns", "command");
        Target target = target(section, kind);
        if (kind == null) {
            return null;
        }
        if (!kind.equals("http")) {
            for (String key : List.of("status", "body", "host", "method", "headers")) {
                section.conflict(key, "applies only to http checks, and this is a " + kind + " check");
            }
        }
        YamlValue tcp = section.find("tcp");
        if (tcp == null || !(tcp.isWord("postgresql") || tcp.isWord("mysql"))) {
            section.conflict("user", "applies only to tcp: postgresql and tcp: mysql");
        }
        return switch (kind) {
            case "http" -> {
                String path = section.read("http", HealthCheckReader::path);
                if (method.equals("HEAD")) {
                    section.conflict("body", "a response to HEAD has no body. Use method: GET.");
                }
                yield path == null
                        ? null
                        : new HealthCheckConfig.Http(method, path, headers, status, body, host, target, schedule);
            }
            case "command" -> {
                section.conflict("port", "does not apply to command checks. Pass the port as an argument.");
                yield section.read("command", value -> command(value, schedule));
            }
            case "tcp" ->
                new HealthCheckConfig.Tcp(section.read("tcp", value -> script(value, user)), target, schedule);
            case "udp" -> section.read("udp", value -> value.object(udp -> udp(udp, target, schedule)));
            case "dns" -> {
                String name = section.read("dns", HealthCheckReader::queryName);
                yield name == null ? null : new HealthCheckConfig.Dns(name, target, schedule);
            }
            default -> {
                String service = section.read("grpc", value -> value.text(SERVICE));
                if (protocol != PoolConfig.Protocol.HTTP2) {
                    section.conflict("grpc", "gRPC checks need HTTP/2. Set protocol: http2 on the pool.");
                }
                yield service == null ? null : new HealthCheckConfig.Grpc(service, target, schedule);
            }
        };
    }

    /** As in HAProxy, a check on a separate port sends no PROXY header by default: it is usually a status page. */
    private Target target(YamlSection section, @Nullable String kind) {
        Integer port = section.read("port", value -> value.integer(Target.PORT));
        if ("udp".equals(kind) || "dns".equals(kind) || "command".equals(kind)) {
            for (String key : List.of("proxy-protocol", "tls")) {
                section.conflict(key, "applies only to http, tcp and grpc checks, and this is a " + kind + " check");
            }
            return new Target(port, /* proxyProtocol= */ false);
        }
        boolean proxyProtocol = section.flag("proxy-protocol", hasProxyProtocol && port == null);
        if (proxyProtocol && !hasProxyProtocol) {
            section.conflict(
                    "proxy-protocol",
                    "the pool does not use the PROXY protocol. Set proxy-protocol: v1 or v2 on the pool.");
        }
        return new Target(port, proxyProtocol, section.read("tls", new TlsMode.Inherited(), this::tls));
    }

    private @Nullable TlsMode tls(YamlValue value) {
        if (value.isWord("off")) {
            return new TlsMode.Off();
        }
        return value.isScalar()
                ? value.wrong(List.of("off"), "off, or a mapping such as { verify: false }")
                : value.object(section -> new TlsMode.Own(PoolReader.tls(section, files)));
    }

    private static @Nullable String method(YamlValue value) {
        String method = value.text(TextRule.METHOD);
        return "CONNECT".equals(method) ? value.wrong("a method that takes a path, such as GET or OPTIONS") : method;
    }

    private static Map<String, String> headers(YamlValue value) {
        Map<String, String> headers = new HashMap<>();
        value.forEachNamed(header -> {
            String name = header.name().toLowerCase(Locale.ROOT);
            String text = header.value().text(TextRule.FIELD_VALUE);
            if (!TextRule.TOKEN.accepts(name)) {
                header.refuseName(Kind.VALUE, YamlValue.shown(header.name()) + " (expected: a header name)");
            } else if (name.equals("host")) {
                header.refuseName(Kind.CONFLICT, "cannot be set here. Use the check's host key.");
            } else if (RESERVED_HEADERS.contains(name)) {
                header.refuseName(Kind.CONFLICT, "cannot be set: Headgate manages the check's connection and body");
            } else if (text != null && headers.put(name, text) != null) {
                header.refuseName(Kind.DUPLICATE, "is already set: header names are case-insensitive");
            }
        });
        return headers;
    }

    private @Nullable HealthCheckConfig command(YamlValue value, Schedule schedule) {
        List<String> words = files.command(value, "[/usr/local/bin/check, --primary]");
        return words == null ? null : new HealthCheckConfig.Command(words, files.folder(), schedule);
    }

    /** The name is absolute with or without a trailing dot, and is returned without one. */
    private static @Nullable String queryName(YamlValue value) {
        String text = value.text(TextRule.ANY);
        if (text == null) {
            return null;
        }
        String name = text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
        return TextRule.HOST.accepts(name) ? name : value.wrong(TextRule.HOST.expected());
    }

    /** Returns null for {@code true}, and after an error. */
    private static @Nullable TcpScript script(YamlValue value, @Nullable String user) {
        if (value.isWord("postgresql")) {
            return new PostgresqlScript(user == null ? PostgresqlScript.DEFAULT_USER : user);
        }
        if (value.isWord("mysql")) {
            return new MysqlScript(user == null ? MysqlScript.DEFAULT_USER : user);
        }
        if (value.isWord("redis")) {
            return new RedisScript();
        }
        if (value.isScalar()) {
            boolean isTrue = !value.isText() && value.shown().equalsIgnoreCase("true");
            return isTrue
                    ? null
                    : value.wrong(
                            PRESETS, "true, postgresql, mysql, redis, or steps such as { send: PING, expect: PONG }");
        }
        List<YamlValue> written = value.isMapping() ? List.of(value) : value.items();
        if (written.isEmpty() || written.size() > SendExpectScript.MAX_STEPS) {
            return value.error(Kind.VALUE, written.size() + " steps (expected: 1.." + SendExpectScript.MAX_STEPS + ")");
        }
        List<SendExpectScript.Step> steps = new ArrayList<>();
        for (YamlValue item : written) {
            SendExpectScript.Step step = item.object(HealthCheckReader::step);
            if (step != null) {
                steps.add(step);
            }
        }
        return steps.isEmpty() ? null : new SendExpectScript(steps);
    }

    private static SendExpectScript.Step step(YamlSection section) {
        boolean isHex = section.flag("hex", false);
        String send = section.read("send", "", value -> confidentialPayloadHex(value, isHex));
        String expect = section.read("expect", "", value -> payloadHex(value, isHex));
        if (!section.has("send") && !section.has("expect")) {
            section.missingOneOf("send", "expect");
        }
        return new SendExpectScript.Step(send, expect);
    }

    /** An error does not quote the text, which may contain a password. */
    private static @Nullable String confidentialPayloadHex(YamlValue value, boolean isHex) {
        TextRule rule = isHex ? PAYLOAD_HEX : PAYLOAD;
        if (!value.isText()) {
            return value.error(Kind.TYPE, "the value is not text (expected: " + rule.expected() + ", in quotes)");
        }
        return value.node() instanceof YamlNode.Scalar scalar && rule.accepts(scalar.text())
                ? payloadHex(value, isHex)
                : value.error(Kind.VALUE, "the text is invalid (expected: " + rule.expected() + ")");
    }

    private static @Nullable HealthCheckConfig udp(YamlSection section, Target target, Schedule schedule) {
        boolean isHex = section.flag("hex", false);
        String send = section.require("send", value -> payloadHex(value, isHex));
        String expect = section.read("expect", "", value -> payloadHex(value, isHex));
        boolean needsReply = section.flag("reply", true);
        if (!needsReply) {
            section.conflict("expect", "cannot be combined with reply: false");
        }
        return send == null ? null : new HealthCheckConfig.Udp(send, expect, needsReply, target, schedule);
    }

    private static @Nullable String payloadHex(YamlValue value, boolean isHex) {
        String text = value.text(isHex ? PAYLOAD_HEX : PAYLOAD);
        return text == null || isHex ? text : HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }

    /** A request target: unlike the path of a route it may have a query. */
    private static @Nullable String path(YamlValue value) {
        return value.text(
                new TextRule(Pattern.compile("/[!-~]*"), 1_024, "a path that begins with '/', such as /healthz"));
    }

    private static Schedule schedule(YamlSection section) {
        Schedule otherwise = Schedule.DEFAULT;
        Duration interval = section.duration("interval", otherwise.interval(), Schedule.INTERVAL);
        Duration timeout = section.duration("timeout", shorter(interval, otherwise.timeout()), Schedule.TIMEOUT);
        if (timeout.compareTo(interval) > 0) {
            section.conflict(
                    "timeout",
                    DurationBounds.format(timeout) + " (expected: at most the interval, "
                            + DurationBounds.format(interval) + ")");
        }
        return new Schedule(
                interval,
                shorter(interval, timeout),
                section.integer("unhealthy", otherwise.unhealthy(), Schedule.COUNT),
                section.integer("healthy", otherwise.healthy(), Schedule.COUNT));
    }

    private static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    private static @Nullable List<StatusRange> statuses(YamlValue value) {
        String text = value.text(STATUS);
        if (text == null) {
            return null;
        }
        List<StatusRange> ranges = new ArrayList<>();
        for (String range : text.split(",", -1)) {
            int first = Integer.parseInt(range, 0, 3, 10);
            int last = Integer.parseInt(range, range.length() - 3, range.length(), 10);
            if (last < first) {
                return value.wrong("ranges with the lower status first");
            }
            ranges.add(new StatusRange(first, last));
        }
        return ranges;
    }
}
