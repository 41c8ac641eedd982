package io.headgate.dns;

import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.QueryParser;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link DnsResponder}: maximum UDP response size, cookie secrets, response rate limit and name
 * server identifier.
 *
 * @param maxUdpOctets the most octets of a response over UDP, {@code 512..4096}; larger ones are truncated
 * @param cookies null if cookies are not answered
 * @param rateLimit null for none
 * @param nameServer what the server calls itself to who asks (RFC 5001), at most 64 octets; none: it does not say
 */
public record ResponderSettings(
        int maxUdpOctets,
        @Nullable DnsCookieSecrets cookies,
        @Nullable ResponseRateLimit rateLimit,
        OctetString nameServer) {
    /**
     * What passes nearly every path unfragmented: the least that IPv6 carries, without the headers (DNS Flag Day 2020).
     */
    public static final int DEFAULT_UDP_OCTETS = 1_232;

    public static final int MOST_UDP_OCTETS = 4_096;

    /** No cookies, no rate limit, 1,232 octets. */
    public static final ResponderSettings PLAIN = new ResponderSettings(DEFAULT_UDP_OCTETS, null, null);

    /** With the longest question and all other options it fits into any response. */
    private static final int MOST_NAME_OCTETS = 64;

    /** Checks ranges. */
    public ResponderSettings {
        if (maxUdpOctets < QueryParser.PLAIN_UDP_OCTETS || maxUdpOctets > MOST_UDP_OCTETS) {
            throw new IllegalArgumentException("UDP octets: " + maxUdpOctets + " (expected: "
                    + QueryParser.PLAIN_UDP_OCTETS + ".." + MOST_UDP_OCTETS + ")");
        }
        if (nameServer.length() > MOST_NAME_OCTETS) {
            throw new IllegalArgumentException(
                    "name server: " + nameServer.length() + " octets (expected: 0.." + MOST_NAME_OCTETS + ")");
        }
    }

    /** Settings of a server that does not say which one it is. */
    public ResponderSettings(
            int maxUdpOctets, @Nullable DnsCookieSecrets cookies, @Nullable ResponseRateLimit rateLimit) {
        this(maxUdpOctets, cookies, rateLimit, OctetString.ofText(""));
    }
}
