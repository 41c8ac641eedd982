package io.headgate.dns.transfer;

import io.headgate.dns.wire.DnsName;
import java.util.Locale;

/** The MAC algorithms of TSIG (RFC 8945, section 6). HMAC-MD5 is left out, because it must no longer be used. */
public enum TsigAlgorithm {
    HMAC_SHA1("HmacSHA1", 20),
    HMAC_SHA256("HmacSHA256", 32),
    HMAC_SHA384("HmacSHA384", 48),
    HMAC_SHA512("HmacSHA512", 64);

    public static final TsigAlgorithm DEFAULT = HMAC_SHA256;

    final String jdkName;
    final int macOctets;

    TsigAlgorithm(String jdkName, int macOctets) {
        this.jdkName = jdkName;
        this.macOctets = macOctets;
    }

    /**
     * Parses a name such as {@code hmac-sha256}, in any case.
     *
     * @throws IllegalArgumentException if no algorithm has that name
     */
    public static TsigAlgorithm parse(String text) {
        for (TsigAlgorithm algorithm : values()) {
            if (algorithm.text().equalsIgnoreCase(text)) {
                return algorithm;
            }
        }
        throw new IllegalArgumentException(text + " (expected: hmac-sha256, hmac-sha384, hmac-sha512 or hmac-sha1)");
    }

    /** Returns the name that configurations and messages use, such as {@code hmac-sha256}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    DnsName wireName() {
        return DnsName.parse(text());
    }

    /** Returns whether a MAC may have this length, complete or truncated (section 5.2.2.1). */
    boolean allowsMacOf(int octets) {
        return octets <= macOctets && octets >= Math.max(10, macOctets / 2);
    }
}
