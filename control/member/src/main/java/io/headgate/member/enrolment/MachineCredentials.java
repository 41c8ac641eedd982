package io.headgate.member.enrolment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import io.headgate.member.enrolment.EnrolmentCall.Grant;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.PemFile;
import io.headgate.pki.SealedBox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The directory with an enrolled machine's key, its certificate, the cluster's CAs and the members' addresses. Each
 * file is replaced atomically, and belongs to the directory's owner.
 */
public record MachineCredentials(Path directory) {
    static final String SEALING_CONTEXT = "headgate sealing keys";

    /** Returns the credentials that a certificate file belongs to, or null if it was not issued by enrolment. */
    public static @Nullable MachineCredentials of(@Nullable Path certificate) {
        Path directory =
                certificate == null ? null : certificate.toAbsolutePath().getParent();
        if (certificate == null || directory == null) {
            return null;
        }
        var credentials = new MachineCredentials(directory);
        return credentials.certificate().equals(certificate.toAbsolutePath()) && credentials.isInstalled()
                ? credentials
                : null;
    }

    public Path authorities() {
        return directory.resolve("ca.pem");
    }

    public Path certificate() {
        return directory.resolve("machine.pem");
    }

    public Path key() {
        return directory.resolve("machine.key");
    }

    public Path sealingKeys() {
        return directory.resolve("sealing.keys");
    }

    /** Its time of modification is that of the last contact with the cluster. */
    public Path membersFile() {
        return directory.resolve("members");
    }

    public boolean isInstalled() {
        return Files.exists(membersFile());
    }

    /** Returns the client addresses of the store's members, as of the last renewal. */
    public List<String> members() throws IOException {
        return Files.readAllLines(membersFile()).stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    CertifiedKey read() throws IOException {
        return CertifiedKey.read(certificate(), key());
    }

    /** Generates the machine's key unless it has one, and returns the public key. */
    public String ensureKey() throws IOException {
        PrivateFiles.createDirectories(directory);
        if (Files.notExists(key())) {
            try {
                // The self-signed certificate only keeps the public key.
                CertifiedKey made = CertificateIssuer.selfSigned(
                        "headgate machine", List.of("localhost"), Instant.now(), Duration.ofDays(1));
                write(key(), made.keyPem() + made.certificatesPem());
            } catch (GeneralSecurityException e) {
                throw new IOException("cannot generate a key: " + ErrorText.of(e), e);
            }
        }
        return EnrolledMachine.text(CertifiedKey.read(key(), null).leaf().getPublicKey());
    }

    /** Lets the first member start before there is a CA. It admits no client with this certificate. */
    public void installPlaceholder(EnrolledMachine self) throws IOException {
        if (!isInstalled()) {
            try {
                String certificate = CertifiedKey.read(key(), null).certificatesPem();
                install(new Grant(certificate, certificate, List.of(self.endpoint()), /* sealingKeys= */ null));
            } catch (GeneralSecurityException e) {
                throw new IOException(key() + ": " + ErrorText.of(e), e);
            }
        }
    }

    /** Writes a grant, in an order in which the files are usable after each step. Keeps existing sealing keys. */
    public void install(Grant grant) throws IOException {
        if (grant.sealingKeys() != null && Files.notExists(sealingKeys())) {
            try {
                byte[] keys = SealedBox.open(PemFile.read(key()).privateKey(), grant.sealingKeys(), SEALING_CONTEXT);
                PrivateFiles.replaceFor(directory, sealingKeys(), keys);
            } catch (GeneralSecurityException e) {
                throw new IOException("cannot decrypt the sealing keys that the member sent: " + ErrorText.of(e), e);
            }
        }
        write(authorities(), grant.authorities());
        if (grant.chain() != null) {
            write(certificate(), grant.chain());
        }
        write(membersFile(), String.join("\n", grant.members()) + "\n");
        Files.setLastModifiedTime(membersFile(), FileTime.from(Instant.now()));
    }

    private void write(Path file, String text) throws IOException {
        if (Files.notExists(file) || !Files.readString(file).equals(text)) {
            PrivateFiles.replaceFor(directory, file, text.getBytes(UTF_8));
        }
    }
}
