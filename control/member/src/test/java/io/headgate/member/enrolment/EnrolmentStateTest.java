package io.headgate.member.enrolment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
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
        return ClusterCa.parse(ca.issue(issuer, machine, NOW, LIFETIME));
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
        assertThat(certificate(node).getSubjectAlternativeNames()).isNull();
        assertThat(certificate(node).getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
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
                new EnrolmentState.Token(MachineRole.NODE, token.secretHash(), NOW.getEpochSecond() + 1, 1, "m"),
                NOW);
        EnrolledMachine next = machine("next", MachineRole.NODE, key());
        var guessed = new JoinToken(token.role(), token.id(), "0".repeat(32), token.pin());

        assertThat(open.join(token, next, NOW).machines()).containsKey("next");
        assertThatThrownBy(() -> open.join(guessed, next, NOW)).hasMessageContaining("unknown");
        assertThatThrownBy(() -> open.join(token, next, NOW.plusSeconds(1))).hasMessageContaining("expired");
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
}
