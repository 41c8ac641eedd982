package io.headgate.member;

import io.headgate.admin.CertificateExpiry;
import io.headgate.base.ErrorText;
import io.headgate.etcd.EtcdClientTls;
import io.headgate.etcd.EtcdServerTls;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRole;
import io.headgate.pki.CertificateChain;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.FileReloader;
import io.headgate.pki.PemFile;
import io.headgate.pki.TrustedCas;
import io.headgate.replica.PeerTls;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files with a node's or member's certificate, key and trusted CAs. They are reloaded when they change.
 *
 * @param authority signed the others' certificates; null, or {@link TrustedCas#SYSTEM}: those that the machine trusts
 *     did
 * @param certificate null: it shows none
 * @param key the key, or the password of a PKCS #12 archive; null if the certificate needs neither
 */
public record TlsFiles(
        @Nullable Path authority,
        @Nullable Path certificate,
        @Nullable Path key) {

    /** Reads the expiry of the certificate and the CA in {@code files}; empty if that is null. */
    public static List<CertificateExpiry> expiries(@Nullable TlsFiles files, String use) {
        if (files == null) {
            return List.of();
        }
        MachineCredentials credentials = MachineCredentials.of(files.certificate);
        return CertificateExpiry.read(files.certificate, files.key, files.authority, use).stream()
                .map(each -> credentials == null || each.chain() == null ? each : enrolled(each, credentials))
                .toList();
    }

    private static CertificateExpiry enrolled(CertificateExpiry expiry, MachineCredentials credentials) {
        try {
            MachineRole role = MachineRole.of(
                    PemFile.read(credentials.certificate()).certificates().getFirst());
            return role == null ? expiry : expiry.ofMachine(role.toString(), credentials.membersFile());
        } catch (IOException _) {
            return expiry; // The code that uses the file reports that.
        }
    }

    /** Whether both sides can know each other. */
    public boolean areAll() {
        return authority != null && certificate != null;
    }

    /** What is wrong with what is in them now, or soon will be; null if nothing is. */
    public @Nullable String problem() {
        try {
            if (authority != null) {
                TrustedCas.read(authority).certificates();
            }
            if (certificate != null) {
                CertificateChain chain = CertifiedKey.read(certificate, key).inspectChain();
                String concern = chain.leaf().concern(Instant.now());
                if (concern != null) {
                    return certificate + ": the certificate " + concern + ". Renew it.";
                }
                String problem = chain.problem(Instant.now());
                return problem == null ? null : certificate + ": peers may reject the certificate, because " + problem;
            }
            return null;
        } catch (IOException e) {
            return ErrorText.of(e);
        }
    }

    /** Null if nothing was said of TLS. */
    public @Nullable EtcdClientTls asClient() {
        return authority == null && certificate == null ? null : new EtcdClientTls(authority, certificate, key);
    }

    /**
     * Returns the TLS settings for a member's client listener; null without a certificate. Client certificates are
     * required if a CA is configured.
     */
    public @Nullable EtcdServerTls forClients() {
        return certificate == null ? null : new EtcdServerTls(certificate, key == null ? certificate : key, authority);
    }

    /**
     * Loads the contexts for mutual TLS between members. The member must close the result.
     *
     * @throws IOException naming the file that is unreadable or invalid
     */
    FileReloader<PeerTls> betweenMembers(@Nullable Predicate<X509Certificate> admission) throws IOException {
        Path signing = authority;
        Path shown = certificate;
        if (signing == null || shown == null) {
            throw new IllegalStateException(this + " (expected: an authority and a certificate)");
        }
        return FileReloader.of(Arrays.asList(TrustedCas.file(signing), shown, key), () -> {
            CertifiedKey certified = CertifiedKey.read(shown, key);
            List<X509Certificate> trusted = TrustedCas.read(signing).certificates();
            return new PeerTls(
                    SslContextBuilder.forClient()
                            .keyManager(certified)
                            .trustManager(trusted)
                            .build(),
                    SslContextBuilder.forServer(certified)
                            .trustManager(trusted)
                            .clientAuth(ClientAuth.REQUIRE)
                            .build(),
                    admission);
        });
    }
}
