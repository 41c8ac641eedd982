package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SigningKey;
import org.jspecify.annotations.Nullable;

/** A key of the zone's previous provider, with its private half if that is available. */
public record ImportedKey(DnsKey key, @Nullable SigningKey privateKey) {
    public ImportedKey {
        if (privateKey != null && !privateKey.key().equals(key)) {
            throw new IllegalArgumentException(privateKey + " is not the private half of key " + key.tag());
        }
    }
}
