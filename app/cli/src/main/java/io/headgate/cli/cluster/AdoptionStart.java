package io.headgate.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.PrivateFiles;
import io.headgate.cli.node.PrivateCa;
import io.headgate.component.config.MemberConfig;
import io.headgate.etcd.EtcdClientTls;
import io.headgate.etcd.EtcdStore;
import io.headgate.member.enrolment.ClusterAdoption;
import io.headgate.member.enrolment.EnrolledMachine;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRole;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.store.Store;
import io.headgate.store.auth.AuthState;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** {@code cluster init --adopt}: starts the adoption of a hand-made cluster, on one of its running members. */
final class AdoptionStart {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The validity, before and after now, of the certificate with which this command is root in the store. */
    private static final Duration ROOT_VALIDITY = Duration.ofMinutes(5);

    private AdoptionStart() {}

    /** Returns the command's output. The node file changes last, so that the command can be repeated. */
    static String run(MachineOptions options, Path caDirectory, String address, Duration lifetime)
            throws IOException, GeneralSecurityException {
        ExistingNode existing = ExistingNode.read(options.file());
        MemberConfig member = existing == null ? null : existing.node().member();
        if (existing == null || member == null) {
            throw new IOException(options.file() + " is not a valid node file with a member section. Pass that of a"
                    + " running member with --file. A store on etcd or in headgate store serve cannot be adopted.");
        }
        if (!existing.isHandMade()) {
            return "This machine is already adopted. Restart the node if you have not yet.\n";
        }
        CertificateIssuer issuer = new PrivateCa(caDirectory).issuer();
        var old = new ClusterAdoption.HandMadeTrust(
                issuer, existing.trustedCas(), existing.certificate().leaf());
        if (!old.trusted().contains(issuer.own().leaf())) {
            throw new IOException("member.ca in " + options.file() + " does not contain the CA in " + caDirectory);
        }
        var contextInstaller = new ContextInstaller(options.context());
        MachineCredentials context = contextInstaller.credentials();
        MachineCredentials node = existing.prepareCredentials(options.data());
        if (context.isInstalled() && !node.isInstalled()) {
            throw new IOException(
                    "the context " + options.context() + " belongs to another cluster. Choose another --context.");
        }
        var _ = existing.textWith(node);
        EnrolledMachine founder = existing.machine(address, node);
        EnrolledMachine operator = options.machine(founder.name() + "-admin", MachineRole.CLIENT, "", context);
        Path root = node.directory().resolve("root.pem");
        try (Store store = connectAsRoot(member, issuer, root)) {
            ClusterAdoption.Grants grants = ClusterAdoption.begin(store, old, founder, node, operator, lifetime);
            node.install(grants.founder());
            context.install(grants.operator());
        } finally {
            Files.deleteIfExists(root);
        }
        String keep = existing.ensureSealingKeys(node);
        contextInstaller.add(context);
        return existing.adopt(node) + keep + "Then, with " + contextInstaller
                + ", create a token for each other machine, and run"
                + " headgate cluster join there.\nWhen all have joined and"
                + " restarted, run headgate cluster rotate-ca --finish.\n";
    }

    private static Store connectAsRoot(MemberConfig member, CertificateIssuer issuer, Path file)
            throws IOException, GeneralSecurityException {
        CertifiedKey root = issuer.issue(
                AuthState.ROOT,
                List.of("root.invalid"),
                Instant.now().minus(ROOT_VALIDITY),
                ROOT_VALIDITY.multipliedBy(2));
        PrivateFiles.replace(file, (root.keyPem() + root.certificatesPem()).getBytes(UTF_8));
        URI url = Objects.requireNonNullElse(member.advertisedClient(), member.client());
        return EtcdStore.connect(
                List.of(url), new EtcdClientTls(member.files().authority(), file, /* key= */ null), TIMEOUT);
    }
}
