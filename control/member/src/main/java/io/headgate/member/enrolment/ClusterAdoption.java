package io.headgate.member.enrolment;

import io.headgate.base.ErrorText;
import io.headgate.member.enrolment.EnrolmentCall.Grant;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.PemFile;
import io.headgate.store.MemberInfo;
import io.headgate.store.Store;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Moves a cluster whose certificates were issued by hand to enrolment. This is a rotation of the CA: the hand-made one
 * signs the new one, so that machines can join one at a time while the others keep their files. Stateless; blocks.
 */
public final class ClusterAdoption {
    private ClusterAdoption() {}

    /**
     * The TLS files of the first member before its adoption.
     *
     * @param issuer the CA that signed the cluster's certificates
     * @param trusted the member's CA file, which stays trusted until the adoption ends
     */
    public record HandMadeTrust(CertificateIssuer issuer, List<X509Certificate> trusted, X509Certificate member) {}

    /** The credentials of the first member and of its operator. */
    public record Grants(Grant founder, Grant operator) {}

    /** Creates the new CA with the first two machines, through a client that may write every key. Idempotent. */
    public static Grants begin(
            Store store,
            HandMadeTrust old,
            EnrolledMachine founder,
            MachineCredentials credentials,
            EnrolledMachine operator,
            Duration lifetime)
            throws IOException, GeneralSecurityException {
        Instant now = Instant.now();
        var handMade = new ClusterCa(ClusterCa.HAND_MADE, CertifiedKey.pem(old.trusted()), "", new TreeMap<>());
        ClusterCa created =
                ClusterCa.generate(ClusterCa.newId(new SecureRandom()), List.of(founder), old.issuer(), now);
        EnrolmentState after = EnrolmentRepository.update(store, state -> {
            if (state.has(founder)) {
                return state.add(operator, "");
            }
            if (!state.trust().authorities().isEmpty()) {
                throw new EnrolmentRejected("the cluster was already adopted on "
                        + state.members().getFirst().name()
                        + ". Create a token there, and run headgate cluster join here.");
            }
            return state.withTrust(new EnrolmentState.Trust(lifetime.toSeconds(), List.of(handMade, created)))
                    .add(founder, "")
                    .keepingHosts(founder.name(), old.member())
                    .add(operator, "");
        });
        ClusterCa ca = after.newestCa();
        CertificateIssuer issuer =
                ca.open(founder.name(), PemFile.read(credentials.key()).privateKey());
        return new Grants(
                ClusterAuthority.grant(
                        after,
                        ca.issue(issuer, after.required(founder.name()), now, lifetime),
                        /* sealingKeys= */ null),
                ClusterAuthority.grant(
                        after,
                        ca.issue(issuer, after.required(operator.name()), now, lifetime),
                        /* sealingKeys= */ null));
    }

    /** Throws if the end of the adoption would cut off a member of the store, or a client that is connected. */
    static void requireComplete(EnrolmentState state, List<MemberInfo> members, MachineCredentials own) {
        for (MemberInfo member : members) {
            if (state.members().stream()
                    .noneMatch(each -> each.name().equals(member.name())
                            || member.peerUrls().contains(each.peerUrl()))) {
                throw new EnrolmentRejected(
                        "the member " + (member.name().isEmpty() ? member.peerUrls() : member.name())
                                + " has not joined yet. Run headgate cluster join there,"
                                + " or remove it with headgate store member remove.");
            }
        }
        var clients = new TreeSet<String>();
        for (EnrolledMachine member : state.members()) {
            try {
                clients.addAll(EnrolmentClient.of(own)
                        .call(List.of(member.endpoint()), new EnrolmentCall.ListHandMade())
                        .names());
            } catch (IOException e) {
                throw new EnrolmentRejected("the member " + member.name() + " does not run with its new certificate ("
                        + ErrorText.of(e) + "). Restart it.");
            }
        }
        if (!clients.isEmpty()) {
            throw new EnrolmentRejected("hand-made certificates are still in use by " + String.join(", ", clients)
                    + ". Run headgate cluster join for each of them and restart it, or stop it.");
        }
    }
}
