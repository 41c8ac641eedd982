package io.headgate.cli.cluster;

import io.headgate.base.AddressText;
import io.headgate.base.DurableFiles;
import io.headgate.base.PrivateFiles;
import io.headgate.component.config.MemberConfig;
import io.headgate.component.config.NodeFile;
import io.headgate.configuration.read.AddressReader;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.etcd.EtcdClientTls;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.member.TlsFiles;
import io.headgate.member.enrolment.EnrolledMachine;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRole;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.PemFile;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The node file that a machine has before {@code cluster init --adopt} or {@code join} runs on it. */
record ExistingNode(Path file, NodeFile node) {
    /** Returns null unless the file is a valid node file. */
    static @Nullable ExistingNode read(Path file) {
        return NodeFile.read(file).orElse(null) instanceof NodeFile.Result.Valid valid
                ? new ExistingNode(file, valid.node())
                : null;
    }

    boolean isHandMade() {
        return node.store().credentials() == null;
    }

    MachineRole role() {
        if (node.member() == null) {
            return MachineRole.NODE;
        }
        return node.isEdge() ? MachineRole.MEMBER : MachineRole.WITNESS;
    }

    /** Returns the machine that the file describes, after generating its key if necessary. */
    EnrolledMachine machine(String address, MachineCredentials credentials) throws IOException {
        MemberConfig member = node.member();
        return new EnrolledMachine(
                node.name(),
                role(),
                node.site(),
                address,
                member == null
                        ? 0
                        : Objects.requireNonNullElse(member.advertisedClient(), member.client())
                                .getPort(),
                member == null
                        ? 0
                        : Objects.requireNonNullElse(member.advertisedPeer(), member.peer())
                                .getPort(),
                credentials.ensureKey());
    }

    /** Returns the IP address that the file gives other nodes, or null if it has none. */
    @Nullable
    String address() {
        MemberConfig member = node.member();
        InetSocketAddress gossip = node.gossip();
        InetAddress address = member == null
                ? null
                : AddressReader.unbracketed(Objects.requireNonNullElse(member.advertisedClient(), member.client())
                        .getHost()
                        .replaceAll("[\\[\\]]", ""));
        if (address == null || address.isAnyLocalAddress()) {
            return gossip == null ? null : AddressText.of(gossip.getAddress());
        }
        return AddressText.of(address);
    }

    /** Returns the certificate and key that the node uses now, or throws if it does not use mutual TLS. */
    CertifiedKey certificate() throws IOException {
        TlsFiles files = tlsFiles();
        return CertifiedKey.read(Objects.requireNonNull(files.certificate()), files.key());
    }

    List<X509Certificate> trustedCas() throws IOException {
        return PemFile.read(Objects.requireNonNull(tlsFiles().authority())).certificates();
    }

    private TlsFiles tlsFiles() throws IOException {
        MemberConfig member = node.member();
        EtcdClientTls tls = node.store().tls();
        TlsFiles files = tls == null ? null : new TlsFiles(tls.authority(), tls.certificate(), tls.key());
        if (member != null) {
            files = member.client().getScheme().equals("https")
                            && member.peer().getScheme().equals("https")
                    ? member.files()
                    : null;
        }
        if (files == null || !files.areAll() || TrustedCas.SYSTEM.equals(files.authority())) {
            throw new IOException(file + " does not use mutual TLS with a private CA, so the node cannot be adopted. To"
                    + " join as a new machine, choose another --file and --data.");
        }
        return files;
    }

    /** Creates the credentials' directory for the owner of the data, with a link to the sealing keys. */
    MachineCredentials prepareCredentials(Path data) throws IOException {
        if (!Files.isDirectory(data)) {
            throw new IOException(data + " does not exist. Pass the node's data directory with --data.");
        }
        var credentials = new MachineCredentials(data.resolve("cluster"));
        PrivateFiles.createDirectories(credentials.directory());
        UserPrincipal owner = Files.getOwner(data);
        if (!Files.getOwner(credentials.directory()).equals(owner)) {
            Files.getFileAttributeView(credentials.directory(), FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setOwner(owner);
        }
        SealingKeys keys = node.sealingKeys();
        if (keys != null && Files.notExists(credentials.sealingKeys(), LinkOption.NOFOLLOW_LINKS)) {
            Files.createSymbolicLink(credentials.sealingKeys(), keys.file().toAbsolutePath());
        }
        return credentials;
    }

    /**
     * Generates the sealing keys on the first adopted member that serves traffic, if the cluster has had none. Returns
     * what the operator has to do about the keys.
     */
    String ensureSealingKeys(MachineCredentials credentials) throws IOException {
        Path keys = credentials.sealingKeys();
        if (!role().serves() || Files.exists(keys)) {
            return "";
        }
        if (role() == MachineRole.NODE) {
            return "No adopted member has sealing keys. If the cluster gets some later, copy their file here, and set"
                    + " node.sealing-keys.\n";
        }
        PrivateFiles.replaceFor(
                credentials.directory(), keys, (SealingKeys.generate() + "\n").getBytes(StandardCharsets.UTF_8));
        return "Keep a copy of " + keys + ".\n";
    }

    /** Returns the file's text with the new credentials, or throws if the file cannot be edited. */
    String textWith(MachineCredentials credentials) throws IOException {
        var text = new YamlTextEditor(file, TextFile.read(file));
        for (String section : List.of("member", "store")) {
            if (text.has(section, "client") || text.has(section, "endpoints")) {
                text.set(section, "ca", credentials.authorities().toString());
                text.set(section, "cert", credentials.certificate().toString());
                text.set(section, "key", credentials.key().toString());
            }
        }
        if (node.isEdge() && node.sealingKeys() == null && Files.exists(credentials.sealingKeys())) {
            text.set("node", "sealing-keys", credentials.sealingKeys().toString());
        }
        return text.toString();
    }

    /** Makes the node file use the new credentials, and returns what the operator has to do next. */
    String adopt(MachineCredentials credentials) throws IOException {
        String text = textWith(credentials);
        Path saved = file.resolveSibling(file.getFileName() + ".hand-made");
        PrivateFiles.replace(saved, Files.readAllBytes(file));
        DurableFiles.replaceTarget(file, text);
        return "Changed " + file + "; the previous one is " + saved + ". Restart the node.\n"
                + (node.isEdge() && node.files() == null
                        ? "Also set node.files there: without it, the shared configuration can name the new key.\n"
                        : "");
    }
}
