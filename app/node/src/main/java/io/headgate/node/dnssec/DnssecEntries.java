package io.headgate.node.dnssec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.Json;
import io.headgate.dns.rollover.KeyPhase;
import io.headgate.dns.rollover.KeyRing;
import io.headgate.dns.rollover.KeyState;
import io.headgate.dns.rollover.RolloverStatus;
import io.headgate.dns.wire.DnsName;
import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.secrets.Secret;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of DNSSEC's state. Stateless.
 *
 * <ul>
 *   <li>{@code keys/ZONE.}: a {@link KeyState}, with the private keys as its secret. An unsigned zone has no secret, so
 *       that a node needs no sealing key to answer for it.
 *   <li>{@code status/ZONE.}: the {@link Progress} that the leader last observed.
 * </ul>
 */
final class DnssecEntries {
    static final String KEYS = "keys/";
    static final String STATUS = "status/";

    private DnssecEntries() {}

    /** The result of the leader's last step, and the version of the keys that it describes. */
    record Progress(long revision, long generation, long checkedEpochSecond, RolloverStatus status) {
        Progress {
            Objects.requireNonNull(status, "status");
        }
    }

    /** The keys that one process serves, by zone. */
    record ProcessReport(Map<String, Served> zones) {
        ProcessReport {
            Objects.requireNonNull(zones, "zones");
        }

        /** The fields of a {@code NodeKeyReport}. */
        record Served(long generation, int longestTtlSeconds) {}
    }

    static String key(String prefix, DnsName apex) {
        return prefix + DnsName.ofWire(apex.toLowerCaseWire(), 0, apex.length());
    }

    /** The inverse of {@link #key}; empty for a key with another prefix or without a valid name. */
    static Optional<DnsName> zone(String prefix, String key) {
        try {
            return key.startsWith(prefix)
                    ? Optional.of(DnsName.parse(key.substring(prefix.length())))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    static Entry encode(KeyRing ring) {
        return new Entry(
                Json.line(ring.state()),
                ring.state().phase() == KeyPhase.UNSIGNED
                        ? null
                        : new Secret(Base64.getEncoder().encodeToString(ring.secret())));
    }

    /** Returns empty for an entry that is damaged or has a newer format. The reason may quote a key, so it is lost. */
    static Optional<KeyRing> decode(DnsName apex, Entry entry) {
        try {
            KeyState state = Json.read(entry.json().getBytes(UTF_8), KeyState.class);
            Secret secret = entry.secret();
            KeyRing ring = secret == null
                    ? new KeyRing(state, List.of())
                    : KeyRing.open(state, Base64.getDecoder().decode(secret.pem()));
            // Throws unless the keys can be served.
            var _ = ring.zoneKeys();
            return state.apex().equals(apex) ? Optional.of(ring) : Optional.empty();
        } catch (GeneralSecurityException | RuntimeException _) {
            return Optional.empty();
        }
    }

    /** Returns null for a text that is empty, damaged or has a newer format. */
    static <T> @Nullable T parse(String json, Class<T> type) {
        try {
            return json.isEmpty() ? null : Json.read(json.getBytes(UTF_8), type);
        } catch (RuntimeException _) {
            return null;
        }
    }
}
