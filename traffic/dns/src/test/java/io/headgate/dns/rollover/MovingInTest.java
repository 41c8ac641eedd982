package io.headgate.dns.rollover;

import static io.headgate.dns.rollover.FakeKeys.APEX;
import static io.headgate.dns.rollover.RolloverScript.DAY;
import static io.headgate.dns.rollover.RolloverScript.EPOCH_SECOND;
import static io.headgate.dns.rollover.RolloverScript.warnings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.rollover.FakeKeys.Served;
import io.headgate.dns.rollover.RolloverStatus.Action;
import io.headgate.dns.rollover.RolloverStatus.Warning.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Signing is usually enabled before the import. The previous provider has the KSK 1501 and the ZSK 1502. */
class MovingInTest {
    private final RolloverScript zone = new RolloverScript();

    private SigningKey ksk = FakeKeys.withTag(1_501, DnsKey.SECURE_ENTRY_POINT, 13);
    private SigningKey zsk = FakeKeys.withTag(1_502, DnsKey.ZONE, 13);

    private void provide(DnsKey... additional) {
        Set<DnsKey> published = new HashSet<>(List.of(additional));
        published.addAll(List.of(ksk.key(), zsk.key()));
        zone.otherServers.put("old", new Served(published, Set.of(ksk.key()), Set.of(zsk.key()), Set.of(), false, 100));
        zone.ds = Set.of(ksk.key());
    }

    private void importKeys(ImportedKey... keys) throws KeyRequestException {
        zone.ring = KeyRequests.importKeys(
                zone.ring, APEX, RolloverSettings.DEFAULT, List.of(keys), EPOCH_SECOND, zone.generator);
    }

    private static ImportedKey pair(SigningKey key) {
        return new ImportedKey(key.key(), key);
    }

    private static ImportedKey publicHalf(SigningKey key) {
        return new ImportedKey(key.key(), null);
    }

    @Test
    void keysThatPrecedeTheirZoneWaitOnlyForItsTtl() throws KeyRequestException {
        KeyRing imported = KeyRequests.importKeys(
                null, APEX, RolloverSettings.UNSERVED, List.of(pair(ksk), pair(zsk)), EPOCH_SECOND, zone.generator);
        zone.ring = imported;
        zone.ds = Set.of(ksk.key());
        zone.step();
        RolloverStatus status = zone.after(zone.remaining(zone.after(12)));
        assertThat(zone.phase()).isEqualTo(KeyPhase.PUBLISHING);
        assertThat(zone.remaining(status)).isEqualTo(111);

        zone.ring = imported;
        zone.settings = null;
        zone.step();
        assertThat(zone.ring.state().settings()).isEqualTo(RolloverSettings.DEFAULT);
    }

    @Test
    void importedKeysOfAnotherAlgorithmSignUntilEveryServerIsOurs() throws KeyRequestException {
        ksk = FakeKeys.withTag(1_501, DnsKey.SECURE_ENTRY_POINT, 15);
        zsk = FakeKeys.withTag(1_502, DnsKey.ZONE, 15);
        provide();
        assertThat(warnings(zone.step())).containsExactly(Kind.NO_MATCHING_DS);
        importKeys(pair(ksk), pair(zsk));
        zone.step();
        assertThat(warnings(zone.after(30 * DAY))).isEmpty();
        zone.otherServers.clear();
        zone.step();
        zone.after(12);
        zone.proceed();
        zone.ds = Set.of(zone.newest());
        zone.proceed();
        assertThat(zone.transcript()).isEqualTo("""
                0 SIGNING DNSKEY 2001 by 2001, zone by 2001, CDS -: NAME_SERVERS IMPORT_KEYS
                0 MOVING DNSKEY 1501+1502 by 1501+2001, zone by 1502, CDS -: NAME_SERVERS CHANGE_DELEGATION
                2592000 MOVING DNSKEY 1501+1502 by 1501+2001, zone by 1502, CDS -: CACHES
                2593113 PUBLISHING DNSKEY 1501+1502+2001 by 1501+2001, zone by 1502+2001, CDS -: CACHES
                2594214 SWITCHING DNSKEY 1501+1502+2001 by 1501+2001, zone by 1502+2001, CDS 2001: PARENT \
                CHANGE_DS +2001 -1501
                2594214 SWITCHING DNSKEY 1501+1502+2001 by 1501+2001, zone by 1502+2001, CDS 2001: CACHES
                2595315 ACTIVE DNSKEY 2001 by 2001, zone by 2001, CDS 2001: NOTHING
                """);
    }

    @Test
    void withPublicKeysBothProvidersPublishBothAndTheParentHasBothBeforeTheDelegationChanges()
            throws KeyRequestException {
        provide();
        importKeys(publicHalf(ksk), publicHalf(zsk));
        RolloverStatus status = zone.step();
        assertThat(status.action().add()).containsExactly(zone.newest().toString());
        assertThat(warnings(status)).isEmpty();
        provide(zone.newest());
        zone.after(12);
        zone.proceed();
        zone.ds = Set.of(ksk.key(), zone.newest());
        zone.proceed();
        zone.otherServers.clear();
        zone.step();
        zone.after(12);
        zone.proceed();
        zone.ds = Set.of(zone.newest());
        zone.proceed();
        assertThat(zone.transcript()).isEqualTo("""
                0 SHARING_KEYS DNSKEY 1501+1502+2001 by 2001, zone by 2001, CDS -: NAME_SERVERS ADD_DNSKEY +257
                12 SHARING_KEYS DNSKEY 1501+1502+2001 by 2001, zone by 2001, CDS -: CACHES
                123 SHARING_DS DNSKEY 1501+1502+2001 by 2001, zone by 2001, CDS -: PARENT CHANGE_DS +2001
                123 SHARING_DS DNSKEY 1501+1502+2001 by 2001, zone by 2001, CDS -: CACHES
                674 MOVING DNSKEY 1501+1502+2001 by 2001, zone by 2001, CDS -: NAME_SERVERS CHANGE_DELEGATION
                674 MOVING DNSKEY 1501+1502+2001 by 2001, zone by 2001, CDS -: CACHES
                1787 PUBLISHING DNSKEY 1501+1502+2001 by 2001, zone by 2001, CDS -: CACHES
                1898 SWITCHING DNSKEY 1501+1502+2001 by 2001, zone by 2001, CDS 2001: PARENT CHANGE_DS -1501
                1898 SWITCHING DNSKEY 1501+1502+2001 by 2001, zone by 2001, CDS 2001: CACHES
                2999 ACTIVE DNSKEY 2001 by 2001, zone by 2001, CDS 2001: NOTHING
                """);
    }

    /** Headgate's DS record would be the only one, and the other provider does not sign with that key. */
    @Test
    void noDsRecordIsOfferedWhileAProviderWithoutOneServesTheZone() throws KeyRequestException {
        importKeys(publicHalf(ksk), publicHalf(zsk));
        provide(zone.newest());
        zone.ds = Set.of();
        RolloverStatus status = zone.proceed();
        assertThat(status.ds()).isEmpty();
        assertThat(status.action().kind()).isEqualTo(Action.Kind.CHANGE_DELEGATION);
    }

    /** Found by the simulation: resolvers still had DNSKEY records that only the provider's key signed. */
    @Test
    void aZoneThatLosesItsDsRecordWhileMovingInGetsANewOneOnlyAfterTheMove() throws KeyRequestException {
        importKeys(publicHalf(ksk), publicHalf(zsk));
        provide(zone.newest());
        zone.proceed();
        assertThat(zone.phase()).isEqualTo(KeyPhase.SHARING_DS);
        zone.ds = Set.of();
        zone.otherServers.clear();
        zone.step();
        RolloverStatus status = zone.after(20);
        assertThat(status.ds()).isEmpty();
        assertThat(status.action().kind()).isEqualTo(Action.Kind.NONE);
        assertThat(zone.proceed().ds()).hasSize(1);
        assertThat(zone.phase()).isEqualTo(KeyPhase.SWITCHING);
    }

    @Test
    void theDelegationIsNotToChangeWhileAKeyOfTheProviderIsMissing() throws KeyRequestException {
        provide();
        importKeys(pair(ksk));
        RolloverStatus status = zone.step();
        assertThat(warnings(status)).containsExactly(Kind.INCOMPATIBLE_SERVER);
        assertThat(status.action().kind()).isEqualTo(Action.Kind.NONE);
        importKeys(publicHalf(zsk));
        assertThat(zone.step().action().kind()).isEqualTo(Action.Kind.CHANGE_DELEGATION);
    }

    @Test
    void aKeyWhoseDsRecordWasOfferedKeepsSigningAfterAnImport() throws KeyRequestException {
        zone.ds = Set.of(ksk.key());
        assertThat(warnings(zone.proceed())).containsExactly(Kind.NO_MATCHING_DS);
        importKeys(pair(ksk));
        assertThat(zone.step().secure()).isTrue();
        assertThat(Served.of(zone.ring).published()).containsOnly(ksk.key(), zone.newest());
        assertThat(Served.of(zone.ring).zoneSigners()).containsOnly(ksk.key(), zone.newest());
    }

    @Test
    void aZoneThatWasEnabledByMistakeIsUnsignedWithoutTouchingTheProvidersDsRecord() {
        provide();
        zone.ring = KeyRequests.unsign(zone.ring);
        assertThat(zone.step().action().kind()).isEqualTo(Action.Kind.NONE);
        zone.proceed();
        assertThat(zone.phase()).isEqualTo(KeyPhase.UNSIGNED);
    }

    @Test
    void publicKeysOfAnotherAlgorithmCauseAWarning() throws KeyRequestException {
        ksk = FakeKeys.withTag(1_501, DnsKey.SECURE_ENTRY_POINT, 15);
        provide();
        importKeys(publicHalf(ksk), publicHalf(zsk));
        assertThat(warnings(zone.step())).containsExactly(Kind.ALGORITHM_MISMATCH);
    }

    @Test
    void importsThatCannotWorkAreRejected() {
        assertThatThrownBy(() -> importKeys(publicHalf(ksk), pair(zsk)))
                .hasMessageStartingWith("key 1501 signs the DNSKEY records, but its private key is missing.");
        assertThatThrownBy(() -> importKeys(new ImportedKey(zone.newest(), null)))
                .hasMessageContaining("no key of another provider");
        assertThatThrownBy(() -> importKeys(pair(FakeKeys.withTag(2_001, DnsKey.ZONE, 13))))
                .hasMessageContaining("same tag");
        zone.ring = KeyRequests.unsign(zone.ring);
        assertThatThrownBy(() -> importKeys(pair(ksk))).hasMessageContaining("is being unsigned");
    }
}
