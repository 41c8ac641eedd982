package io.headgate.member.enrolment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.pki.CertificateHostMatcher;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The rules of enrolment, with real keys and certificates. */
final class EnrolmentStateTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration LIFETIME = Duration.ofDays(90);

    private final CertifiedKey memberKey = key();
    private final CertifiedKey nodeKey = key();
    private final EnrolledMachine member = machine("m", MachineRole.MEMBER, memberKey);
    private final EnrolledMachine node = machine("n", MachineRole.NODE, nodeKey);
    private final ClusterCa ca = ClusterCa.generate("1", List.of(member), null, NOW);
    private final CertificateIssuer issuer = ca.open("m", memberKey.privateKey());
    private final EnrolmentState state =
            EnrolmentState.EMPTY.withAuthorities(List.of(ca)).add(member, "").add(node, "");

    EnrolmentStateTest() throws GeneralSecurityException {}

    private static CertifiedKey key() throws GeneralSecurityException {
        return CertificateIssuer.selfSigned("test", List.of("localhost"), NOW, LIFETIME);
    }

    private static EnrolledMachine machine(String name, MachineRole role, CertifiedKey key) {
        return new EnrolledMachine(
                name,
                role,
                null,
                "192.0.2.1",
                1,
                2,
                EnrolledMachine.text(key.leaf().getPublicKey()));
    }

    private X509Certificate certificate(EnrolledMachine machine) throws GeneralSecurityException {
        return ClusterCa.parse(
                ca.issue(issuer, new EnrolmentState.Entry(machine, "", "", 0, /* hosts= */ null), NOW, LIFETIME));
    }

    @Test
    void onlyAMembersKeyOpensTheCa() {
        assertThat(ca.sealedKeys()).containsOnlyKeys("m");
        assertThatThrownBy(() -> ca.open("m", nodeKey.privateKey())).isInstanceOf(GeneralSecurityException.class);
        assertThat(state.remove("m").newestCa().sealedKeys()).isEmpty();
    }

    @Test
    void onlyACurrentMemberCanBeAPeerOrAServer() throws Exception {
        assertThat(state.admitsPeer(certificate(member))).isTrue();
        assertThat(state.admitsPeer(certificate(node))).isFalse();
        assertThat(state.remove("m").admitsPeer(certificate(member))).isFalse();
        assertThat(CertificateHostMatcher.include(certificate(member), member.address()))
                .isTrue();
        assertThat(CertificateHostMatcher.include(certificate(node), node.address()))
                .isFalse();
        assertThat(CertificateHostMatcher.include(certificate(node), node.name()))
                .isFalse();
    }

    @Test
    void aPlainNodeCanServeTheQueriesOfItsPeers() throws Exception {
        String serverAuth = "1.3.6.1.5.5.7.3.1";
        assertThat(certificate(node).getExtendedKeyUsage()).contains(serverAuth);
        assertThat(certificate(machine("c", MachineRole.CLIENT, nodeKey)).getExtendedKeyUsage())
                .doesNotContain(serverAuth);
    }

    @Test
    void handMadeCertificatesCountOnlyUntilAnOperatorEndsTheAdoption() throws Exception {
        CertificateIssuer old = CertificateIssuer.create("old", NOW, LIFETIME);
        X509Certificate handMade = old.issue("m", List.of("m.example", "2001:db8::1"), NOW, LIFETIME)
                .leaf();
        var oldCa = new ClusterCa(ClusterCa.HAND_MADE, old.own().certificatesPem(), "", new TreeMap<>());
        EnrolmentState adopting = state.withAuthorities(List.of(oldCa, ca))
                .keepingHosts("m", handMade)
                .confirm("m", "1", NOW)
                .confirm("n", "1", NOW);

        assertThat(adopting.admitsPeer(handMade)).isTrue();
        assertThat(adopting.isHandMade(certificate(node))).isFalse();
        assertThat(adopting.retire().admitsPeer(handMade)).isFalse();
        assertThat(adopting.retire().isHandMade(handMade)).isFalse();
        X509Certificate afterRejoin =
                ClusterCa.parse(ca.issue(issuer, adopting.add(member, "t").required("m"), NOW, LIFETIME));
        assertThat(List.of("m.example", "2001:db8::1", member.address()))
                .allMatch(host -> CertificateHostMatcher.include(afterRejoin, host));
    }

    @Test
    void onlyAPlainNodeMayRejoinFromAnotherAddress() {
        UnaryOperator<EnrolledMachine> moved =
                old -> new EnrolledMachine(old.name(), old.role(), "west", "192.0.2.9", 1, 2, old.publicKey());
        assertThat(state.add(moved.apply(node), "t").required("n").machine().address())
                .isEqualTo("192.0.2.9");
        assertThatThrownBy(() -> state.add(moved.apply(member), "t")).hasMessageContaining("cluster remove m");
        assertThatThrownBy(() -> state.add(machine("n", MachineRole.CLIENT, nodeKey), "t"))
                .hasMessageContaining("with this name");
    }

    @Test
    void aCertificateForAnotherKeyIdentifiesNoMachine() throws Exception {
        assertThat(state.identify(certificate(member))).isNotNull();
        assertThat(state.identify(certificate(machine("m", MachineRole.MEMBER, nodeKey))))
                .isNull();
    }

    @Test
    void aTokenNeedsItsSecretAndExpires() throws Exception {
        var token = JoinToken.generate(MachineRole.NODE, ClusterCa.pin(ca.certificate()), new Random(1));
        EnrolmentState open = state.withToken(
                token.id(),
                new EnrolmentState.Token(MachineRole.NODE, token.secretHash(), NOW.getEpochSecond() + 1, 1, "m", "1"),
                NOW);
        EnrolledMachine next = machine("next", MachineRole.NODE, key());
        var guessed = new JoinToken(token.role(), token.id(), "0".repeat(32), token.pin());

        assertThat(open.join(token, next, NOW).machines()).containsKey("next");
        assertThatThrownBy(() -> open.join(guessed, next, NOW)).hasMessageContaining("unknown");
        assertThatThrownBy(() -> open.join(token, next, NOW.plusSeconds(1))).hasMessageContaining("expired");
        assertThatThrownBy(() -> open.join(token, next, NOW.minus(Duration.ofDays(1))))
                .hasMessageContaining("in the future");
        assertThatThrownBy(() -> open.remove("m").join(token, next, NOW)).hasMessageContaining("revoked");
    }

    @Test
    void aCertificateIsRenewedWellBeforeItExpires() throws Exception {
        assertThat(state.needsRenewal(certificate(node), NOW.plus(Duration.ofDays(35))))
                .isFalse();
        assertThat(state.needsRenewal(certificate(node), NOW.plus(Duration.ofDays(37))))
                .isTrue();
    }

    @Test
    void aCertificateFromTheFutureIsRenewed() throws Exception {
        assertThat(state.needsRenewal(certificate(member), NOW.minus(Duration.ofDays(40))))
                .isTrue();
    }

    @Test
    void theOldCaStaysUntilEveryMachineHasLeftIt() throws Exception {
        EnrolmentState rotating =
                state.withAuthorities(List.of(ca, ClusterCa.generate("2", List.of(member), issuer, NOW)));
        assertThat(rotating.needsRenewal(certificate(node), NOW)).isTrue();
        assertThatThrownBy(rotating::retire).hasMessageContaining("the member m does not use the new CA");

        EnrolmentState halfway = rotating.confirm("m", "2", NOW);

        assertThat(halfway.isRotating()).isTrue();
        assertThat(halfway.confirm("n", "2", NOW).trust().authorities())
                .extracting(ClusterCa::id)
                .containsExactly("2");
    }

    @Test
    void aCaFromAClockThatWasAheadIsValidOnceThatIsCorrected() throws GeneralSecurityException {
        ClusterCa next = ClusterCa.generate("2", List.of(member), issuer, NOW.plus(Duration.ofDays(400)));

        assertThat(List.of(next.certificate(), next.crossCertificate()))
                .allMatch(pem -> ClusterCa.parse(pem).getNotBefore().toInstant().isBefore(NOW));
    }
}
