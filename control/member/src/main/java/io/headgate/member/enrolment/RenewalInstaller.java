package io.headgate.member.enrolment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.PrivateFiles;
import io.headgate.member.enrolment.EnrolmentCall.Grant;
import io.headgate.pki.CertificateValidity;
import io.headgate.pki.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Installs the result of a renewal, but never replaces a valid certificate by one that is not valid, as a member with a
 * wrong clock issues. Blocks.
 *
 * <p>A certificate from the future waits in a file until it is valid, because the wrong clock may be this machine's.
 * Every new certificate would then be from the future, and rejecting them all would let the current one expire.
 */
record RenewalInstaller(MachineCredentials credentials) {

    private Path waitingFile() {
        return credentials.directory().resolve("machine.next.pem");
    }

    /** Returns the members to ask. While a certificate waits, the first one, its likely issuer, is asked last. */
    List<String> members() throws IOException {
        List<String> members = new ArrayList<>(credentials.members());
        if (Files.exists(waitingFile())) {
            Collections.rotate(members, -1);
        }
        return members;
    }

    /** Installs the grant's CAs and members, and returns whether the certificate was replaced too. */
    boolean install(Grant grant, Instant now) throws IOException {
        String chain = grant.chain();
        boolean isDeferred = chain != null
                && !validity(chain).contains(now)
                && validity(current()).contains(now);
        if (chain != null && isDeferred) {
            String waiting = earliest(chain, grant.authorities(), now);
            chain = validity(waiting).contains(now) ? waiting : null;
        }
        credentials.install(new Grant(grant.authorities(), chain, grant.members(), grant.sealingKeys()));
        if (!isDeferred || chain != null) {
            Files.deleteIfExists(waitingFile());
        }
        return chain != null;
    }

    private String current() throws IOException {
        return Files.readString(credentials.certificate());
    }

    /** Saves and returns the chain that becomes valid first, of the waiting one and a new one. */
    private String earliest(String chain, String authorities, Instant now) throws IOException {
        if (Files.exists(waitingFile())) {
            String waiting = Files.readString(waitingFile());
            CertificateValidity known = validity(waiting);
            if (now.isBefore(known.until())
                    && !known.from().isAfter(validity(chain).from())
                    && ClusterCa.hasSigned(authorities, ClusterCa.parse(waiting))) {
                return waiting;
            }
        }
        PrivateFiles.replaceFor(credentials.directory(), waitingFile(), chain.getBytes(UTF_8));
        return chain;
    }

    /** Returns the period in which all certificates of a chain are valid. */
    private CertificateValidity validity(String chain) throws IOException {
        List<CertificateValidity> all = new PemFile(waitingFile(), chain)
                .certificates().stream().map(CertificateValidity::of).toList();
        return new CertificateValidity(
                Collections.max(all.stream().map(CertificateValidity::from).toList()),
                Collections.min(all.stream().map(CertificateValidity::until).toList()));
    }
}
