package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.wire.OctetString;
import java.util.Base64;

/**
 * The public half of one key, and its present uses. Stored as part of {@link KeyState}.
 *
 * @param publicKey in Base64, as in a DNSKEY record
 * @param createdEpochSecond the time of its generation or import
 * @param published whether it is among the DNSKEY records
 * @param signsKeys whether it signs the DNSKEY, CDS and CDNSKEY records
 * @param signsZone whether it signs all other records
 */
public record KeyEntry(
        int flags,
        int algorithm,
        String publicKey,
        Origin origin,
        long createdEpochSecond,
        boolean published,
        boolean signsKeys,
        boolean signsZone) {
    public enum Origin {
        GENERATED,
        /** Imported with its private half. */
        IMPORTED,
        /** Imported without its private half. */
        FOREIGN
    }

    /** Returns a published key that signs nothing. */
    static KeyEntry of(DnsKey key, Origin origin, long nowEpochSecond) {
        String publicKey = Base64.getEncoder().encodeToString(key.publicKey().toByteArray());
        return new KeyEntry(key.flags(), key.algorithm(), publicKey, origin, nowEpochSecond, true, false, false);
    }

    public DnsKey key() {
        return new DnsKey(flags, algorithm, OctetString.of(Base64.getDecoder().decode(publicKey)));
    }

    KeyEntry publishing(boolean value) {
        return new KeyEntry(flags, algorithm, publicKey, origin, createdEpochSecond, value, signsKeys, signsZone);
    }

    KeyEntry signingKeys(boolean value) {
        return new KeyEntry(flags, algorithm, publicKey, origin, createdEpochSecond, published, value, signsZone);
    }

    KeyEntry signingZone(boolean value) {
        return new KeyEntry(flags, algorithm, publicKey, origin, createdEpochSecond, published, signsKeys, value);
    }

    KeyEntry createdAt(long epochSecond) {
        return new KeyEntry(flags, algorithm, publicKey, origin, epochSecond, published, signsKeys, signsZone);
    }
}
