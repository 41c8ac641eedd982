package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.rollover.FakeKeys.Served;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * All caching validators at once: every response that some resolver may still hold. A validator may combine any DS
 * response with any DNSKEY response and any other answer. Confined to one simulation.
 */
final class ResolverCaches {
    private record KeySet(Set<DnsKey> published, Set<DnsKey> signers) {}

    /** The content of a CDS response, and its signers. */
    record Signal(Set<DnsKey> offered, boolean removal, Set<DnsKey> signers) {}

    // Each response with its expiry. A DS record is represented by its key.
    private final Map<Set<DnsKey>, Long> ds = new LinkedHashMap<>();
    private final Map<KeySet, Long> keySets = new LinkedHashMap<>();
    private final Map<Set<DnsKey>, Long> answers = new LinkedHashMap<>();
    private final Map<Signal, Long> signals = new LinkedHashMap<>();

    void addDs(Set<DnsKey> keys, long expiry) {
        ds.merge(keys, expiry, Math::max);
    }

    void add(Served served, long at, int zoneTtl) {
        long keyExpiry = at + (served.published().isEmpty() ? zoneTtl : served.keyTtl());
        keySets.merge(new KeySet(served.published(), served.keySigners()), keyExpiry, Math::max);
        answers.merge(served.zoneSigners(), at + zoneTtl, Math::max);
        if (served.removal() || !served.offered().isEmpty()) {
            signals.merge(new Signal(served.offered(), served.removal(), served.keySigners()), keyExpiry, Math::max);
        }
    }

    void expire(long now) {
        for (Map<?, Long> cache : List.of(ds, keySets, answers, signals)) {
            cache.values().removeIf(expiry -> expiry < now);
        }
    }

    List<Signal> signals() {
        return List.copyOf(signals.keySet());
    }

    boolean mayBeInsecure() {
        return ds.containsKey(Set.<DnsKey>of());
    }

    /** Fails unless every combination validates with every algorithm of its DS records, as the strictest demand. */
    void validate() {
        for (Set<DnsKey> trusted : ds.keySet()) {
            for (DnsKey one : trusted) {
                for (KeySet keys : keySets.keySet()) {
                    validate(trusted, one.algorithm(), keys);
                }
            }
        }
    }

    private void validate(Set<DnsKey> trusted, int algorithm, KeySet keys) {
        if (trusted.stream()
                .noneMatch(key -> signs(key, algorithm, keys) && keys.signers().contains(key))) {
            throw new AssertionError("bogus: DS " + FakeKeys.tags(trusted) + " with DNSKEY "
                    + FakeKeys.tags(keys.published()) + " signed by " + FakeKeys.tags(keys.signers()));
        }
        for (Set<DnsKey> signers : answers.keySet()) {
            if (signers.stream().noneMatch(key -> signs(key, algorithm, keys))) {
                throw new AssertionError("bogus: DS " + FakeKeys.tags(trusted) + " and DNSKEY "
                        + FakeKeys.tags(keys.published()) + " with an answer signed by " + FakeKeys.tags(signers));
            }
        }
    }

    private static boolean signs(DnsKey key, int algorithm, KeySet keys) {
        return key.algorithm() == algorithm && keys.published().contains(key);
    }
}
