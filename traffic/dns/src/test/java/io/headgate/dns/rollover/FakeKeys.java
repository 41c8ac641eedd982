package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DelegationSigner;
import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.OctetString;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Keys with the tags 2001, 2002 and so on, whose signatures would not verify. Confined to one test. */
final class FakeKeys implements Supplier<SigningKey> {
    static final DnsName APEX = DnsName.parse("example.com");

    private static final PrivateKey PRIVATE_KEY = privateKey();

    private int lastTag = 2_000;

    /** The DNSSEC records of one server. */
    record Served(
            Set<DnsKey> published,
            Set<DnsKey> keySigners,
            Set<DnsKey> zoneSigners,
            Set<DnsKey> offered,
            boolean removal,
            int keyTtl) {
        static final Served UNSIGNED = new Served(Set.of(), Set.of(), Set.of(), Set.of(), false, 0);

        static Served of(KeyRing ring) {
            Optional<ZoneKeys> served = ring.zoneKeys();
            return served.map(keys -> new Served(
                            Set.copyOf(keys.published()),
                            halves(keys.keySigners()),
                            halves(keys.zoneSigners()),
                            Set.copyOf(keys.offered()),
                            keys.requestsRemoval(),
                            keys.ttlSeconds()))
                    .orElse(UNSIGNED);
        }

        private static Set<DnsKey> halves(List<SigningKey> keys) {
            return keys.stream().map(SigningKey::key).collect(Collectors.toSet());
        }

        DelegationView.Server at(String address) {
            return new DelegationView.Server(
                    address,
                    address,
                    published,
                    tags(keySigners),
                    tags(zoneSigners),
                    removal ? Set.of(DelegationView.REMOVAL) : ds(offered),
                    keyTtl,
                    0);
        }
    }

    private static PrivateKey privateKey() {
        try {
            return KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    static Set<Integer> tags(Collection<DnsKey> keys) {
        return keys.stream().map(DnsKey::tag).collect(Collectors.toSet());
    }

    static Set<DelegationSigner> ds(Collection<DnsKey> keys) {
        return keys.stream().map(key -> key.ds(APEX)).collect(Collectors.toSet());
    }

    static SigningKey withTag(int tag, int flags, int algorithm) {
        int rest = tag - flags - (3 << 8) - algorithm;
        return new SigningKey(
                new DnsKey(flags, algorithm, OctetString.of((byte) (rest >> 8), (byte) rest)), PRIVATE_KEY);
    }

    @Override
    public SigningKey get() {
        return withTag(++lastTag, DnsKey.SECURE_ENTRY_POINT, 13);
    }
}
