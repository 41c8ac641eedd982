package io.headgate.configuration.tracing;

import io.headgate.configuration.yaml.ConfigKeyword;
import io.headgate.pki.CertifiedKey;
import java.net.InetAddress;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The keys of {@code tracing} that describe the collector. A node file replaces them as a whole. The string form omits
 * the values of headers, which may be secrets.
 *
 * @param endpoint null if the file omits it, like {@code protocol} and {@code compression}
 * @param isShared whether a shared configuration names {@code endpoint}, which then must not lead to the node itself
 * @param headers by name in lower case
 * @param authorities empty for the system's trust store
 * @param clientKey null without mutual TLS
 */
public record CollectorConfig(
        @Nullable URI endpoint,
        boolean isShared,
        @Nullable Protocol protocol,
        Map<String, String> headers,
        @Nullable Compression compression,
        List<X509Certificate> authorities,
        @Nullable CertifiedKey clientKey) {
    public static final List<String> KEYS = List.of("endpoint", "protocol", "headers", "compression", "tls");

    /** The headers that frame or route a request, and those that the exporter sets. */
    private static final Pattern RESERVED_HEADER =
            Pattern.compile("connection|expect|host|http2-settings|keep-alive|te|trailer|transfer-encoding|upgrade"
                    + "|(content|grpc|proxy)-.*|.*-bin");

    /** The characters that both HTTP and gRPC accept. */
    private static final Pattern HEADER_NAME = Pattern.compile("[a-z0-9_.-]{1,128}");

    /** The instance metadata service of AWS over IPv6. Those over IPv4 are link-local. */
    private static final InetAddress METADATA_SERVICE = InetAddress.ofLiteral("fd00:ec2::254");

    public CollectorConfig {
        headers = Map.copyOf(headers);
        authorities = List.copyOf(authorities);
    }

    /** The transports of OTLP that Headgate implements. */
    public enum Protocol implements ConfigKeyword {
        HTTP,
        GRPC;

        @Override
        public String word() {
            return this == HTTP ? "http/protobuf" : "grpc";
        }
    }

    /** The encodings of an export request. */
    public enum Compression implements ConfigKeyword {
        NONE,
        GZIP;

        @Override
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns whether an export request may have a header of this name, which is in lower case. */
    public static boolean allowsHeader(String name) {
        return HEADER_NAME.matcher(name).matches()
                && !RESERVED_HEADER.matcher(name).matches();
    }

    /** Returns whether only the machine itself can reach an address, so that a shared configuration may not name it. */
    public static boolean isLocal(InetAddress address) {
        return address.isLoopbackAddress()
                || address.isAnyLocalAddress()
                || address.isLinkLocalAddress()
                || address.equals(METADATA_SERVICE);
    }

    @Override
    public String toString() {
        return "collector " + endpoint + " " + protocol + " " + compression + " " + new TreeSet<>(headers.keySet());
    }
}
