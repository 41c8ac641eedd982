package io.headgate.dns;

import io.headgate.dns.dnssec.SignatureCache;
import io.headgate.dns.dnssec.SignedZone;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The data that is served beside a set of zones, so that a change of it compiles none: ACME challenges, DNSSEC keys
 * with their signatures, and serial numbers. Thread-safe; only the signatures change.
 */
final class ZoneOverlays {
    static final long NO_SERIAL = -1;

    private final ZoneSet zones;
    private final Map<DnsName, List<String>> challengeValues;
    private final Map<DnsName, ZoneKeys> keys;
    private final Map<DnsName, Long> serials;

    /** Null while no challenge is in the zones. */
    private final @Nullable ChallengeRecords challenges;

    /** By the zone's slot. Null, like {@link #cache}, while there are no keys. */
    private final @Nullable SignedZone @Nullable [] signed;

    private final @Nullable SignatureCache cache;

    /** By the zone's slot; null while there are none. */
    private final long @Nullable [] serialNumbers;

    static ZoneOverlays none(ZoneSet zones) {
        return new ZoneOverlays(zones, Map.of(), Map.of(), Map.of(), /* previous= */ null);
    }

    private ZoneOverlays(
            ZoneSet zones,
            Map<DnsName, List<String>> challengeValues,
            Map<DnsName, ZoneKeys> keys,
            Map<DnsName, Long> serials,
            @Nullable ZoneOverlays previous) {
        this.zones = zones;
        this.challengeValues = Map.copyOf(challengeValues);
        this.keys = Map.copyOf(keys);
        this.serials = Map.copyOf(serials);
        challenges = challengeValues.isEmpty() ? null : ChallengeRecords.of(challengeValues, zones);
        signed = keys.isEmpty() ? null : sign(previous);
        SignatureCache kept = previous == null ? null : previous.cache;
        cache = keys.isEmpty() ? null : kept == null ? new SignatureCache() : kept;
        serialNumbers = serials.isEmpty() ? null : serialNumbers();
    }

    private @Nullable SignedZone[] sign(@Nullable ZoneOverlays previous) {
        Map<DnsName, SignedZone> earlier = new HashMap<>();
        for (int slot = 0; previous != null && slot < previous.zones.slots(); slot++) {
            SignedZone zone = previous.signed(slot);
            if (zone != null) {
                earlier.put(zone.zone().apex(), zone);
            }
        }
        var all = new @Nullable SignedZone[zones.slots()];
        for (int slot = 0; slot < all.length; slot++) {
            Zone zone = zones.zone(slot);
            ZoneKeys its = zone == null ? null : keys.get(zone.apex());
            if (zone != null && its != null) {
                all[slot] = SignedZone.of(zone, its, earlier.get(zone.apex()));
            }
        }
        return all;
    }

    private long[] serialNumbers() {
        var numbers = new long[zones.slots()];
        Arrays.setAll(numbers, slot -> {
            Zone zone = zones.zone(slot);
            return zone == null ? NO_SERIAL : serials.getOrDefault(zone.apex(), NO_SERIAL);
        });
        return numbers;
    }

    ZoneOverlays over(ZoneSet changed) {
        return changed.equals(zones) ? this : new ZoneOverlays(changed, challengeValues, keys, serials, this);
    }

    ZoneOverlays withChallenges(Map<DnsName, List<String>> changed) {
        return changed.equals(challengeValues) ? this : new ZoneOverlays(zones, changed, keys, serials, this);
    }

    ZoneOverlays withKeys(Map<DnsName, ZoneKeys> changed) {
        return changed.equals(keys) ? this : new ZoneOverlays(zones, challengeValues, changed, serials, this);
    }

    ZoneOverlays withSerials(Map<DnsName, Long> changed) {
        return changed.equals(serials) ? this : new ZoneOverlays(zones, challengeValues, keys, changed, this);
    }

    Map<DnsName, List<String>> challengeValues() {
        return challengeValues;
    }

    Map<DnsName, ZoneKeys> keys() {
        return keys;
    }

    Map<DnsName, Long> serials() {
        return serials;
    }

    @Nullable
    ChallengeRecords challenges() {
        return challenges;
    }

    /** Returns null for an unsigned zone. */
    @Nullable
    SignedZone signed(int slot) {
        return signed == null ? null : signed[slot];
    }

    SignatureCache cache() {
        return Objects.requireNonNull(cache, "no zone is signed");
    }

    /** Returns the serial number that replaces the zone's own, or {@link #NO_SERIAL}. */
    long serial(int slot) {
        return serialNumbers == null ? NO_SERIAL : serialNumbers[slot];
    }
}
