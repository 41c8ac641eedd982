package io.headgate.configuration.model;

import io.headgate.configuration.yaml.IntRange;
import io.headgate.pki.AddressText;

/**
 * The host and port of an upstream endpoint.
 *
 * @param host an IP literal or a lower-case DNS name without a trailing dot. IPv6 has no brackets, and is
 *     {@linkplain AddressText#expanded expanded} if it comes from a configuration
 * @param port {@code 1..65535}
 */
public record EndpointAddress(String host, int port) {

    public static final IntRange PORT = new IntRange(1, 65_535);

    public EndpointAddress {
        PORT.check("port", port);
    }

    /** {@code 127.0.0.1:9000}, {@code [::1]:9000}, {@code api.internal:9000}. */
    @Override
    public String toString() {
        return AddressText.withPort(host, port);
    }
}
