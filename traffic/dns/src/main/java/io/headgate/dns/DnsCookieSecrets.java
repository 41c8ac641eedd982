package io.headgate.dns;

import io.headgate.dns.wire.OctetString;
import org.jspecify.annotations.Nullable;

/**
 * The secrets from which DNS server cookies are computed. All servers behind one address need the same secrets and
 * rotate them at about the same time (RFC 9018, section 5): a new secret is first {@code accepted} everywhere, then
 * {@code current} with the old one accepted, and an hour later the only one.
 *
 * @param current makes cookies and accepts them; 16 octets
 * @param accepted only accepts them; 16 octets, null for none
 */
public record DnsCookieSecrets(
        OctetString current, @Nullable OctetString accepted) {
    /** Octets of a secret. */
    public static final int OCTETS = SipHash.KEY_OCTETS;

    /** Checks lengths. */
    public DnsCookieSecrets {
        check(current);
        if (accepted != null) {
            check(accepted);
        }
    }

    private static void check(OctetString secret) {
        if (secret.length() != OCTETS) {
            throw new IllegalArgumentException("secret: " + secret.length() + " octets (expected: " + OCTETS + ")");
        }
    }

    /** Says nothing of the secrets. */
    @Override
    public String toString() {
        return "DnsCookieSecrets";
    }
}
