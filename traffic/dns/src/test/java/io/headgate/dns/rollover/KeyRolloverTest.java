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
import io.headgate.dns.rollover.RolloverStatus.WaitingFor;
import io.headgate.dns.rollover.RolloverStatus.Warning.Kind;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyRolloverTest {
    @Test
    void theDsRecordIsOfferedAfterOldNsRecordsAndUnsignedAnswersHaveExpired() {
        var zone = new RolloverScript();
        RolloverStatus early = zone.step();
        assertThat(early.ds()).isEmpty();
        assertThat(early.summary())
                .isEqualTo("Signing with key 2001, whose DS record is not offered yet; waiting until"
                        + " 2027-01-15T08:18:33Z for cached records to expire, including NS records that may name"
                        + " other servers.");
        zone.after(12);
        RolloverStatus offered = zone.proceed();
        assertThat(offered.ds()).containsExactly(zone.newest().ds(APEX).toString());
        assertThat(offered.action().text())
                .isEqualTo("At the parent or registrar, add `example.com. DS "
                        + zone.newest().ds(APEX) + "`. A parent that scans CDS records does this by itself.");
        assertThat(warnings(zone.after(7 * DAY))).containsExactly(Kind.NO_DS);
        zone.ds = Set.of(zone.newest());
        assertThat(zone.step().secure()).isTrue();
        assertThat(zone.transcript()).isEqualTo("""
                0 SIGNING DNSKEY 2001 by 2001, zone by 2001, CDS -: CACHES
                1113 ACTIVE DNSKEY 2001 by 2001, zone by 2001, CDS 2001: PARENT CHANGE_DS +2001
                605913 ACTIVE DNSKEY 2001 by 2001, zone by 2001, CDS 2001: NOTHING
                """);
    }

    @Test
    void theDsRecordIsWithheldAgainIfAServerWithoutSignaturesAppears() {
        var zone = new RolloverScript();
        zone.proceed();
        zone.otherServers.put("ns2", Served.UNSIGNED);
        RolloverStatus status = zone.step();
        assertThat(status.ds()).isEmpty();
        assertThat(status.action().text()).isEmpty();
        assertThat(warnings(status)).containsExactly(Kind.INCOMPATIBLE_SERVER);
    }

    @Test
    void aKeyIsReplacedAtTheEndOfItsLifetime() {
        var zone = RolloverScript.secure();
        zone.after(zone.remaining(zone.step()) - 1);
        assertThat(zone.transcript()).isEmpty();
        zone.after(1);
        zone.proceed();
        zone.ds = Set.of(zone.ring.state().keys().getFirst().key(), zone.newest());
        zone.proceed();
        zone.ds = Set.of(zone.newest());
        zone.proceed();
        assertThat(zone.transcript()).isEqualTo("""
                1 PUBLISHING DNSKEY 2001+2002 by 2001+2002, zone by 2001, CDS -: CACHES
                112 SWITCHING DNSKEY 2001+2002 by 2001+2002, zone by 2002, CDS 2002: PARENT CHANGE_DS +2002 -2001
                112 SWITCHING DNSKEY 2001+2002 by 2001+2002, zone by 2002, CDS 2002: PARENT CHANGE_DS -2001
                112 SWITCHING DNSKEY 2001+2002 by 2001+2002, zone by 2002, CDS 2002: CACHES
                1213 ACTIVE DNSKEY 2002 by 2002, zone by 2002, CDS 2002: NOTHING
                """);
        assertThat(zone.ring.privateKeys()).hasSize(1);
    }

    @Test
    void aParentThatNeverActsLeavesTwoKeysAndAWarningAndCausesNoWrites() throws KeyRequestException {
        var zone = rolling();
        zone.proceed();
        int writes = zone.writes;
        assertThat(warnings(zone.after(6 * DAY))).isEmpty();
        RolloverStatus status = zone.after(5 * 365 * DAY);
        assertThat(status.secure()).isTrue();
        assertThat(warnings(status)).containsExactly(Kind.STUCK_ON_PARENT);
        assertThat(status.blockers()).containsExactly("parent has no DS record for key 2002");
        assertThat(zone.ring.state().keys()).hasSize(2);
        assertThat(zone.writes).isEqualTo(writes);
        assertThatThrownBy(() -> KeyRequests.roll(zone.ring)).hasMessageContaining("already changing to key 2002");
    }

    private static RolloverScript rolling() throws KeyRequestException {
        var zone = RolloverScript.secure();
        zone.ring = KeyRequests.roll(zone.ring);
        zone.step();
        return zone;
    }

    @Test
    void aKeyWithoutADsRecordIsReplacedOnlyOnRequestAndAfterConfirmation() throws KeyRequestException {
        for (boolean hasParent : List.of(true, false)) {
            var zone = new RolloverScript();
            zone.settings = RolloverScript.settings(DAY, hasParent);
            zone.proceed();
            assertThat(warnings(zone.after(900 * DAY))).isEqualTo(hasParent ? List.of(Kind.NO_DS) : List.of());
            assertThat(zone.newest().tag()).isEqualTo(2001);
            assertThatThrownBy(() -> KeyRequests.confirmTrustAnchors(zone.ring)).hasMessageContaining("not waiting");

            zone.ring = KeyRequests.roll(zone.ring);
            zone.proceed();
            assertThat(zone.after(900 * DAY).action().text()).contains("headgate dnssec confirm");
            zone.ring = KeyRequests.confirmTrustAnchors(zone.ring);
            zone.proceed();
            assertThat(FakeKeys.tags(Served.of(zone.ring).published())).containsExactly(2002);
        }
    }

    @Test
    void aConfirmationDoesNotOverruleTheParent() throws KeyRequestException {
        var zone = rolling();
        zone.proceed();
        zone.ring = KeyRequests.confirmTrustAnchors(zone.ring);
        assertThat(zone.proceed().waitingFor()).isEqualTo(WaitingFor.PARENT);
    }

    @Test
    void aZoneKeepsItsLastSettingsWhenTheyAreRemoved() {
        var zone = RolloverScript.secure();
        zone.settings = RolloverScript.settings(0, /* hasParent= */ true);
        zone.step();
        zone.settings = null;
        assertThat(warnings(zone.after(900 * DAY))).containsExactly(Kind.SETTING_IGNORED);
        assertThat(zone.phase()).isEqualTo(KeyPhase.ACTIVE);
    }

    @Test
    void loweringATtlDoesNotShortenTheNextRolloverButTheOneAfterIt() throws KeyRequestException {
        var zone = RolloverScript.secure();
        zone.zoneTtl = 10_000;
        zone.step();
        zone.zoneTtl = 600;
        for (long expected : List.of(11_001L, 661L)) {
            zone.ring = KeyRequests.roll(zone.ring);
            zone.proceed();
            zone.ds = Set.of(zone.newest());
            assertThat(zone.remaining(zone.step())).isEqualTo(expected);
            zone.proceed();
        }
    }

    @Test
    void neitherAClockJumpNorANewLeaderShortensAWait() throws KeyRequestException {
        var zone = rolling();
        zone.proceed();
        zone.ds = Set.of(zone.newest());
        zone.step();
        zone.skew = 30 * DAY;
        assertThat(zone.remaining(zone.after(700))).isEqualTo(401);
        zone.leader = "second";
        assertThat(zone.remaining(zone.after(DAY))).isEqualTo(401);
        zone.after(401);
        assertThat(zone.phase()).isEqualTo(KeyPhase.ACTIVE);
    }

    @Test
    void aKeyFromTheFutureIsStillReplaced() {
        var zone = RolloverScript.secure();
        zone.skew = -3_000 * DAY;
        assertThat(zone.remaining(zone.step())).isEqualTo(365 * DAY);
    }

    @Test
    void aSilentServerDelaysTheEndOfAWaitButOlderKeysRestartIt() throws KeyRequestException {
        var zone = rolling();
        Served current = Served.of(zone.ring);
        zone.otherServers.put("ns2", current);
        zone.after(50);
        zone.otherServers.put("ns2", Served.UNSIGNED);
        assertThat(zone.step().blockers()).containsExactly("ns2 publishes no key (expected: keys 2001, 2002)");
        assertThat(warnings(zone.step())).containsExactly(Kind.INCOMPATIBLE_SERVER);
        zone.otherServers.put("ns2", current);
        assertThat(zone.remaining(zone.step())).isEqualTo(111);

        zone.otherServers.put("ns2", null);
        assertThat(zone.after(200).blockers()).containsExactly("ns2 is silent");
        assertThat(warnings(zone.after(DAY))).containsExactly(Kind.STUCK_ON_SERVER);
        zone.otherServers.put("ns2", current);
        zone.step();
        assertThat(zone.phase()).isEqualTo(KeyPhase.SWITCHING);
    }

    @Test
    void aNodeThatLeftHoldsUpTheStepAfterItsOwnUntilItIsForgotten() throws KeyRequestException {
        for (boolean byRequest : List.of(true, false)) {
            var zone = rolling();
            assertThatThrownBy(() -> KeyRequests.forgetNode(zone.ring, "b")).hasMessageContaining("not among");
            zone.laggingNodes.put("b", null);
            zone.proceed();
            zone.ds = Set.of(zone.newest());
            assertThat(zone.phase()).isEqualTo(KeyPhase.SWITCHING);
            assertThat(zone.after(6 * DAY).blockers())
                    .singleElement()
                    .asString()
                    .startsWith("node b has left");
            if (byRequest) {
                zone.ring = KeyRequests.forgetNode(zone.ring, "b");
            }
            assertThat(zone.after(byRequest ? 0 : DAY).waitingFor()).isEqualTo(WaitingFor.CACHES);
        }
    }

    @Test
    void aFormerNameIsForgottenBeforeAnyStepHasMissedIt() throws KeyRequestException {
        var zone = rolling();
        zone.laggingNodes.put("b", null);

        zone.ring = KeyRequests.forgetFormerName(zone.ring, "b").orElseThrow();

        assertThat(KeyRequests.forgetFormerName(zone.ring, "b")).isEmpty();
        zone.proceed();
        zone.ds = Set.of(zone.newest());
        assertThat(zone.step().waitingFor()).isEqualTo(WaitingFor.CACHES);
    }

    @Test
    void aNodeWithALaterGenerationThanTheStoreBlocks() throws KeyRequestException {
        var zone = rolling();
        zone.laggingNodes.put("b", 9L);
        assertThat(warnings(zone.after(1_000))).containsExactly(Kind.STATE_BEHIND);
        assertThat(zone.phase()).isEqualTo(KeyPhase.PUBLISHING);
    }

    @Test
    void unsigningWaitsForTheDsRecordToExpireAndCanBeCancelled() {
        var zone = RolloverScript.secure();
        zone.ring = KeyRequests.unsign(zone.ring);
        zone.proceed();
        zone.ring = KeyRequests.sign(zone.ring, EPOCH_SECOND, zone.generator);
        zone.proceed();
        zone.ring = KeyRequests.unsign(zone.ring);
        zone.ds = Set.of();
        assertThat(warnings(zone.proceed())).containsExactly(Kind.SETTING_IGNORED);
        assertThat(zone.ring.privateKeys()).isEmpty();
        assertThat(zone.ring.zoneKeys()).isEmpty();

        RolloverSettings settings = zone.settings;
        zone.settings = null;
        zone.after(100);
        zone.settings = settings;
        zone.step();
        assertThat(zone.transcript()).isEqualTo("""
                0 ACTIVE DNSKEY 2001 by 2001, zone by 2001, CDS 0: PARENT CHANGE_DS -2001
                0 ACTIVE DNSKEY 2001 by 2001, zone by 2001, CDS 2001: NOTHING
                0 ACTIVE DNSKEY 2001 by 2001, zone by 2001, CDS 0: CACHES
                551 UNSIGNED DNSKEY - by -, zone by -, CDS -: NOTHING
                651 SIGNING DNSKEY 2002 by 2002, zone by 2002, CDS -: CACHES
                """);
    }

    @Test
    void aDsRecordThatMatchesNoKeyIsReported() {
        var zone = RolloverScript.secure();
        zone.ds = Set.of(zone.newest(), zone.generator.get().key());
        assertThat(warnings(zone.step())).containsExactly(Kind.UNKNOWN_DS);
    }

    @Test
    void aNewKeyNeverHasTheTagOfAPresentOne() throws KeyRequestException {
        var zone = RolloverScript.secure();
        Iterator<SigningKey> keys = Stream.of(
                        FakeKeys.withTag(1_501, DnsKey.SECURE_ENTRY_POINT, 13), zone.generator.get())
                .iterator();
        var imported = new ImportedKey(FakeKeys.withTag(1_501, DnsKey.ZONE, 13).key(), null);
        KeyRing ring = KeyRequests.importKeys(null, APEX, RolloverSettings.DEFAULT, List.of(imported), 0, keys::next);
        assertThat(ring.state().newest().key().tag()).isEqualTo(2002);
    }

    @Test
    void withShortTtlsARolloverTakesSeconds() throws KeyRequestException {
        var zone = new RolloverScript();
        zone.settings = new RolloverSettings(0, 2, DAY, true, List.of(), List.of(), 53);
        zone.ring = KeyRollover.start(APEX, zone.settings, EPOCH_SECOND, zone.generator);
        zone.zoneTtl = 2;
        zone.dsTtl = 2;
        zone.nsTtl = 2;
        zone.ring = KeyRequests.roll(zone.ring);
        assertThat(zone.stepOnly().nextCheck()).hasMillis(500);
        zone.proceed();
        zone.ds = Set.of(zone.newest());
        zone.proceed();
        assertThat(zone.phase()).isEqualTo(KeyPhase.ACTIVE);
        assertThat(zone.now).isLessThan(25);
    }

    @Test
    void privateKeysOpenOnlyWithTheirOwnState() throws GeneralSecurityException {
        KeyRing ring = KeyRollover.start(APEX, RolloverSettings.DEFAULT, 0, KeyRollover::generateKey);
        byte[] secret = ring.secret();
        KeyRing opened = KeyRing.open(ring.state(), secret);
        assertThat(opened).isEqualTo(ring);
        assertThat(opened.privateKeys().getFirst().pkcs8())
                .isEqualTo(ring.privateKeys().getFirst().pkcs8());
        assertThatThrownBy(() -> KeyRing.open(ring.state(), Arrays.copyOf(secret, 20)))
                .hasMessageContaining("incomplete");
        secret[1]++;
        assertThatThrownBy(() -> KeyRing.open(ring.state(), secret)).hasMessageContaining("another state");
    }
}
