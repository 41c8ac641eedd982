package io.headgate.configuration.read;

import io.headgate.base.AddressText;
import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.network.NetworkReader;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.dns.wire.IpAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads listen addresses, endpoint addresses and CIDR blocks from the configuration. Never resolves a name. */
public final class AddressReader {

    private static final Pattern LOOKS_LIKE_IPV4 = Pattern.compile("[0-9.]+");

    /** The sockets of this take connections over IPv6, too, where there is any. */
    private static final String ALL_ADDRESSES = "0.0.0.0";

    /** Linux has 108 bytes for the path of a Unix socket, of which the JDK accepts 106. */
    private static final int MAX_SOCKET_PATH_BYTES = 106;

    private static final TextRule SOCKET =
            new TextRule(Pattern.compile("unix:[^\\p{Cntrl}]+"), 4_096, "a Unix socket such as unix:/run/app.sock");

    /** {@code unix:9000} is the port of a host named unix. */
    private static final Pattern HOST_NAMED_UNIX = Pattern.compile("unix:[0-9]{1,5}");

    private static final int DNS_PORT = 53;

    private AddressReader() {}

    /** Returns whether a value is written as a Unix socket: {@code unix:PATH}. */
    static boolean isSocket(YamlValue value) {
        return value.node() instanceof Scalar scalar
                && scalar.text().startsWith(EndpointAddress.UNIX)
                && !HOST_NAMED_UNIX.matcher(scalar.text()).matches();
    }

    /** Reads {@code unix:PATH}, and returns the absolute path. */
    static @Nullable Path socket(YamlValue value, ReferencedFiles files) {
        Path written = socketAsWritten(value);
        Path path = written == null ? null : files.socket(value, written.toString());
        int bytes = path == null ? 0 : path.toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_SOCKET_PATH_BYTES) {
            return value.error(
                    Kind.VALUE,
                    "the socket's path is " + bytes + " bytes long (expected: at most " + MAX_SOCKET_PATH_BYTES + ")");
        }
        return path;
    }

    private static @Nullable Path socketAsWritten(YamlValue value) {
        String text = value.text(SOCKET);
        try {
            return text == null ? null : Path.of(text.substring(EndpointAddress.UNIX.length()));
        } catch (InvalidPathException _) {
            return value.wrong(SOCKET.expected());
        }
    }

    /** Returns whether a listener's address is written as {@code ipv4:PORT}. */
    static boolean isIpv4Only(@Nullable YamlValue value) {
        return value != null
                && value.node() instanceof Scalar scalar
                && scalar.text().startsWith(ListenerConfig.IPV4);
    }

    /** Like {@link #bind}, and accepts {@code ipv4:PORT} too. */
    static @Nullable InetSocketAddress listenerBind(YamlValue value) {
        if (!isIpv4Only(value)) {
            return bind(value);
        }
        int port = port(((Scalar) value.node()).text().substring(ListenerConfig.IPV4.length()));
        return port == 0
                ? value.wrong("ipv4: and a port, such as ipv4:8080 for all IPv4 addresses")
                : new InetSocketAddress(literal(ALL_ADDRESSES), port);
    }

    /** An IP literal and a port; a port alone is taken on all addresses. */
    public static @Nullable InetSocketAddress bind(YamlValue value) {
        String expected = "an IP address and a port, such as 127.0.0.1:8080 or [::1]:8080, or :8080 for all addresses";
        String text = value.node() instanceof Scalar scalar && scalar.kind() == ScalarKind.INTEGER
                ? ":" + scalar.text()
                : value.text(new TextRule(TextRule.ANY.pattern(), 64, expected));
        if (text == null) {
            return null;
        }
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, Math.max(0, colon));
        InetAddress address = colon < 0 ? null : literal(host.isEmpty() || host.equals("*") ? ALL_ADDRESSES : host);
        int port = colon < 0 ? 0 : port(text.substring(colon + 1));
        if (address == null || port == 0) {
            return value.wrong(expected);
        }
        return new InetSocketAddress(address, port);
    }

    /** Reads an IP address with an optional port, which is 53 by default. */
    static @Nullable InetSocketAddress nameServer(YamlValue value) {
        String expected = "an IP address with an optional port, such as 192.0.2.1 or [2001:db8::1]:5353";
        String text = value.text(new TextRule(TextRule.ANY.pattern(), 64, expected));
        if (text == null) {
            return null;
        }
        InetAddress address = unbracketed(text);
        int port = DNS_PORT;
        int colon = text.lastIndexOf(':');
        if (address == null && colon > 0) {
            address = literal(text.substring(0, colon));
            port = port(text.substring(colon + 1));
        }
        return address == null || address.isAnyLocalAddress() || port == 0
                ? value.wrong(expected)
                : new InetSocketAddress(address, port);
    }

    /** Reads an endpoint's address. The path of a Unix socket is resolved, and must be allowed on this node. */
    static @Nullable EndpointAddress endpoint(YamlValue value, ReferencedFiles files) {
        if (!isSocket(value)) {
            return endpoint(value);
        }
        Path path = socket(value, files);
        return path == null ? null : EndpointAddress.ofSocket(path);
    }

    /** An IP literal or DNS name and a port, or a Unix socket with its path as written. */
    public static @Nullable EndpointAddress endpoint(YamlValue value) {
        if (isSocket(value)) {
            Path path = socketAsWritten(value);
            return path == null ? null : EndpointAddress.ofSocket(path);
        }
        String expected = "host:port with port " + EndpointAddress.PORT
                + ", such as 10.0.1.10:9000, [::1]:9000 or api.internal:9000; or unix:PATH";
        String text = value.text(new TextRule(TextRule.ANY.pattern(), 300, expected));
        if (text == null) {
            return null;
        }
        int colon = text.lastIndexOf(':');
        int port = colon < 0 ? 0 : port(text.substring(colon + 1));
        if (port == 0) {
            return value.wrong(expected);
        }
        String host = text.substring(0, colon);
        InetAddress literal = literal(host);
        if (literal != null) {
            return new EndpointAddress(AddressText.expanded(literal), port);
        }
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        boolean isName =
                TextRule.HOST.accepts(name) && !LOOKS_LIKE_IPV4.matcher(name).matches();
        return isName ? new EndpointAddress(name.toLowerCase(Locale.ROOT), port) : value.wrong(expected);
    }

    /** An IP address alone. */
    public static @Nullable IpAddress ip(YamlValue value) {
        String expected = "an IP address, such as 192.0.2.10 or 2001:db8::10";
        String text = value.text(new TextRule(TextRule.ANY.pattern(), 64, expected));
        if (text == null) {
            return null;
        }
        try {
            return IpAddress.parse(text);
        } catch (IllegalArgumentException _) {
            return value.wrong(expected);
        }
    }

    static @Nullable CidrBlock cidr(YamlValue value) {
        return NetworkReader.cidr(value);
    }

    /** IPv6 in brackets, IPv4 without; null for anything else. */
    private static @Nullable InetAddress literal(String text) {
        if (text.startsWith("[") && text.endsWith("]")) {
            String inside = text.substring(1, text.length() - 1);
            return inside.indexOf(':') < 0 ? null : unbracketed(inside);
        }
        return text.indexOf(':') >= 0 ? null : unbracketed(text);
    }

    /** An IP address without brackets; null for anything else. */
    public static @Nullable InetAddress unbracketed(String text) {
        return NetworkReader.address(text);
    }

    /** 0 for anything but a port. */
    private static int port(String text) {
        int port = isNumber(text) ? Integer.parseInt(text) : 0;
        return EndpointAddress.PORT.contains(port) ? port : 0;
    }

    private static boolean isNumber(String text) {
        return !text.isEmpty() && text.length() <= 5 && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }
}
