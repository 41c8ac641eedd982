package io.headgate.proxy.message;

import java.util.Set;

/**
 * The forwarding headers of trusted proxies that decide a request's {@link RequestOrigin}. The others are only passed
 * on.
 *
 * @param malformed the treatment of an entry of {@code X-Forwarded-For} that is not an address
 * @param sendsHost whether endpoints always get the request's {@code Host} as {@code X-Forwarded-Host}
 */
public record ForwardingTrust(Set<Header> headers, Malformed malformed, boolean sendsHost) {
    public static final ForwardingTrust DEFAULT =
            new ForwardingTrust(Set.of(Header.values()), Malformed.STOP, /* sendsHost= */ false);

    public ForwardingTrust {
        headers = Set.copyOf(headers);
    }

    public enum Header {
        X_FORWARDED_FOR,
        X_FORWARDED_PROTO,
        X_FORWARDED_HOST,
        FORWARDED
    }

    public enum Malformed {
        /** The entry ends the search for the client. */
        STOP,
        /** Like {@link #STOP}, but spaces separate entries too, and empty ones are ignored, as in nginx. */
        SPLIT,
        /** The entry is ignored. Addresses must have the strict syntax of Caddy. */
        SKIP
    }
}
