package io.headgate.member;

import io.headgate.base.AddressText;
import io.headgate.base.WildcardAddresses;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.read.AddressReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The client URL of a store member.
 *
 * @param isTls whether it was written as {@code https://}
 */
public record StoreEndpoint(String host, int port, boolean isTls) {
    private static final Pattern FORM =
            Pattern.compile("(https?://)?([a-zA-Z0-9._-]{1,253}|\\[[0-9a-fA-F:.]+]):([0-9]{1,5})/?");

    public static final String EXPECTED = "HOST:PORT, such as 127.0.0.1:2379, or https://HOST:PORT";

    /**
     * Reads {@code HOST:PORT}, with or without {@code http://} or {@code https://} before it; empty if it is something
     * else.
     */
    public static Optional<StoreEndpoint> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches() || !EndpointAddress.PORT.contains(Integer.parseInt(parts.group(3)))) {
            return Optional.empty();
        }
        String host = parts.group(2).replaceAll("[\\[\\]]", "");
        InetAddress literal = AddressReader.unbracketed(host);
        return Optional.of(new StoreEndpoint(
                literal != null && literal.isAnyLocalAddress()
                        ? AddressText.of(WildcardAddresses.toLoopback(literal))
                        : host,
                Integer.parseInt(parts.group(3)),
                "https://".equals(parts.group(1))));
    }

    /** Whether it is surely on this machine; no name is looked up. */
    public boolean isOnLoopback() {
        InetAddress literal = AddressReader.unbracketed(host);
        return literal == null ? host.equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
    }

    /** Resolves the host, which may wait. */
    public InetSocketAddress address() {
        return new InetSocketAddress(host, port);
    }

    /** For options. */
    public static final class Converter implements ITypeConverter<StoreEndpoint> {
        @Override
        public StoreEndpoint convert(String value) {
            return parse(value)
                    .orElseThrow(() -> new TypeConversionException("'" + value + "' (expected: " + EXPECTED + ")"));
        }
    }

    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
