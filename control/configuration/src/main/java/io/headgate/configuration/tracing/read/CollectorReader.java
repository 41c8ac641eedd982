package io.headgate.configuration.tracing.read;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.SecretText;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.tls.CertificateFiles;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.configuration.tracing.CollectorConfig;
import io.headgate.configuration.tracing.CollectorConfig.Compression;
import io.headgate.configuration.tracing.CollectorConfig.Protocol;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.pki.CertifiedKey;
import java.net.InetAddress;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of {@code tracing} that describe the collector. No message quotes the value of a header, or a URL that
 * may contain credentials. Used for one read.
 */
public final class CollectorReader {
    private static final String URL = "an http or https URL without a query, such as https://otel.example.com:4318";
    private static final int GRPC_PORT = 4317;
    private static final int HTTP_PORT = 4318;
    private static final int MAX_HEADERS = 32;
    private static final TextRule HEADER_VALUE =
            new TextRule(Pattern.compile("[!-~]([ -~]*[!-~])?"), 4_096, "one line of up to 4096 ASCII characters");

    /** The names of headers with credentials, such as {@code authorization}, {@code api-key} and Honeycomb's. */
    private static final Pattern SECRET_HEADER =
            Pattern.compile("authorization|cookie|x-honeycomb-team|.*(key|token|secret|password)");

    private final CertificateFiles files;
    private final YamlValue.Reader<YamlSection, ListenerConfig.Certificate> clientCertificates;
    private final Predicate<YamlValue> isShared;

    /**
     * @param clientCertificates reads the keys {@code cert} and {@code key}
     * @param isShared tests whether a value is written in a shared configuration
     */
    public CollectorReader(
            CertificateFiles files,
            YamlValue.Reader<YamlSection, ListenerConfig.Certificate> clientCertificates,
            Predicate<YamlValue> isShared) {
        this.files = files;
        this.clientCertificates = clientCertificates;
        this.isShared = isShared;
    }

    private record Tls(
            List<X509Certificate> authorities, @Nullable CertifiedKey clientKey) {}

    /** Reads the key {@code tracing} of a node file, which has only these keys and must name the collector. */
    public CollectorConfig readOwn(YamlSection section) {
        section.notHere(
                "this key belongs in the shared configuration",
                "service-name",
                "resource",
                "sample",
                "opt-in",
                "incoming",
                "trusted-clients");
        section.require("endpoint", value -> value);
        return read(section);
    }

    CollectorConfig read(YamlSection section) {
        YamlValue named = section.find("endpoint");
        URI endpoint = named == null ? null : endpoint(named);
        Protocol protocol = section.read("protocol", value -> value.word(Protocol.values()));
        Map<String, String> headers = section.read("headers", Map.of(), this::headers);
        Compression compression = section.read("compression", value -> value.word(Compression.values()));
        Tls tls = section.read("tls", new Tls(List.of(), null), value -> value.object(this::tls));
        if (named == null) {
            // Otherwise a shared configuration could choose whom the node trusts with the headers of its environment.
            section.conflict("tls", "requires endpoint. A collector from the environment uses its OTEL_* variables.");
        } else if (endpoint != null) {
            review(section, named, endpoint, protocol, headers);
        }
        return new CollectorConfig(
                endpoint,
                named != null && isShared.test(named),
                protocol,
                headers,
                compression,
                tls.authorities,
                tls.clientKey);
    }

    private @Nullable URI endpoint(YamlValue value) {
        if (value.node() instanceof Scalar scalar
                && (scalar.text().contains("@") || scalar.text().contains("?"))) {
            return value.error(Kind.VALUE, "must not contain credentials or a query. Put credentials into headers.");
        }
        URI url = HttpUrls.read(value, URL);
        return url != null && isShared.test(value) && isLocal(url.getHost())
                ? value.error(
                        Kind.VALUE,
                        url.getHost() + " is local to each node, so a shared configuration cannot name it. Set"
                                + " tracing.endpoint in the node file, or OTEL_EXPORTER_OTLP_ENDPOINT.")
                : url;
    }

    private static boolean isLocal(String host) {
        try {
            return CollectorConfig.isLocal(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException _) {
            return host.matches("(?i)(.*\\.)?localhost\\.?");
        }
    }

    private static void review(
            YamlSection section, YamlValue named, URI url, @Nullable Protocol protocol, Map<String, String> headers) {
        if (protocol == Protocol.GRPC && url.getRawPath().length() > 1) {
            named.error(Kind.CONFLICT, "a gRPC collector has no path. Remove the path, or protocol: grpc.");
        } else if (protocol == Protocol.GRPC && url.getPort() == HTTP_PORT) {
            named.warning(Kind.CONFLICT, "4318 is the usual port of http/protobuf. That of grpc is 4317.");
        } else if (protocol != Protocol.GRPC && url.getPort() == GRPC_PORT) {
            named.warning(Kind.CONFLICT, "4317 is the usual port of grpc. Set protocol: grpc, or use port 4318.");
        }
        if (!HttpUrls.isHttps(url)) {
            section.conflict("tls", "requires an https endpoint");
            if (!HttpUrls.isOnLoopback(url) && headers.keySet().stream().anyMatch(SECRET_HEADER.asMatchPredicate())) {
                section.warn("headers", "credentials are sent unencrypted. Use an https endpoint.");
            }
        }
    }

    private Tls tls(YamlSection section) {
        YamlValue ca = section.find("ca");
        var file = ca == null || ca.isWord("system") ? null : files.authorities(ca);
        ListenerConfig.Certificate certificate = clientCertificates.read(section);
        return new Tls(file == null ? List.of() : file.content(), certificate == null ? null : certificate.certified());
    }

    private @Nullable Map<String, String> headers(YamlValue value) {
        if (!value.isMapping()) {
            return value.error(Kind.TYPE, "wrong type (expected: a mapping of header names)");
        }
        List<Named> entries = value.named();
        if (entries.size() > MAX_HEADERS) {
            return value.error(Kind.VALUE, entries.size() + " headers (expected: at most " + MAX_HEADERS + ")");
        }
        Map<String, String> headers = new HashMap<>();
        for (Named entry : entries) {
            String name = entry.name().toLowerCase(Locale.ROOT);
            String text = entry.value().isMapping()
                    ? entry.value().object(section -> section.require("value-file", this::fromFile))
                    : literal(name, entry.value());
            if (!CollectorConfig.allowsHeader(name)) {
                entry.refuseName(
                        Kind.VALUE,
                        YamlValue.shown(name) + " (expected: a header that the exporter does not set, of letters,"
                                + " digits, '-', '_' and '.')");
            } else if (text != null && headers.put(name, text) != null) {
                entry.refuseName(Kind.DUPLICATE, name + " is listed twice");
            }
        }
        return headers;
    }

    private @Nullable String literal(String name, YamlValue value) {
        String expected = " (expected: " + HEADER_VALUE.expected() + " in quotes, or { value-file: FILE })";
        if (!(value.node() instanceof Scalar scalar) || !(value.isText() || scalar.isFromEnvironment())) {
            return value.error(Kind.TYPE, "wrong type" + expected);
        }
        if (!HEADER_VALUE.accepts(scalar.text())) {
            return value.error(Kind.VALUE, "invalid value" + expected);
        }
        if (SECRET_HEADER.matcher(name).matches() && !scalar.isFromEnvironment()) {
            if (isShared.test(value)) {
                return value.error(
                        Kind.VALUE,
                        "a shared configuration keeps a history, so write a secret as { value-file: FILE }");
            }
            value.warning(
                    Kind.VALUE, "a secret here is shown with the configuration. Use { value-file: FILE } or !env.");
        }
        return scalar.text();
    }

    private @Nullable String fromFile(YamlValue value) {
        CertificateFiles.Loaded<String> file = files.secret(value);
        if (file == null) {
            return null;
        }
        boolean isOnNodesOnly = file.content().isEmpty();
        String text = SecretText.of(new String(file.content().getBytes(ISO_8859_1), UTF_8));
        return isOnNodesOnly || HEADER_VALUE.accepts(text)
                ? text
                : value.error(
                        Kind.FILE, file.path() + " is not a header value (expected: " + HEADER_VALUE.expected() + ")");
    }
}
