package io.headgate.cli.cluster;

import io.headgate.base.AddressText;
import io.headgate.base.DurableFiles;
import io.headgate.base.Json;
import io.headgate.component.config.NodeFile;
import io.headgate.member.enrolment.EnrolledMachine;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the node file of a machine that {@code cluster init} or {@code join} has enrolled. */
final class NodeInstaller {
    private final MachineOptions options;

    NodeInstaller(MachineOptions options) {
        this.options = options;
    }

    /** Returns the credentials of the node, or throws if the file or the data directory belongs to something else. */
    MachineCredentials credentials() throws IOException {
        var credentials = new MachineCredentials(options.data().resolve("cluster"));
        if (Files.exists(options.file()) && !options.isExampleFile() && !hasNodeFile(credentials)) {
            throw new IOException(
                    options.file() + " exists, and is not this node's. An existing configuration, a store that"
                            + " was set up by hand, or etcd cannot be converted. Choose another --file.");
        }
        if (Files.exists(options.data().resolve("store")) && !credentials.isInstalled()) {
            throw new IOException(options.data() + " contains a store that was set up by hand. Choose another --data.");
        }
        return credentials;
    }

    /** Returns whether the node file has been written, which is the last step of both commands. */
    boolean hasNodeFile(MachineCredentials credentials) {
        return NodeFile.read(options.file()).orElse(null) instanceof NodeFile.Result.Valid valid
                && credentials.equals(valid.node().store().credentials());
    }

    /**
     * Writes the node file, unless this node has one, which may have been edited.
     *
     * @param join the client address of a running member; null for the first member
     */
    void writeNodeFile(EnrolledMachine machine, MachineCredentials credentials, @Nullable String join)
            throws IOException {
        giveToOwnerOfData(credentials.directory());
        if (hasNodeFile(credentials)) {
            return;
        }
        giveToOwnerOfData(options.data().resolve("store"));
        List<String> lines = new ArrayList<>(List.of("node:", entry("name", machine.name())));
        if (machine.site() != null) {
            lines.add(entry("site", machine.site()));
        }
        Path shared = options.file().resolveSibling("shared");
        Files.createDirectories(shared);
        lines.add(entry("files", shared));
        if (machine.role().serves()) {
            lines.add(entry("gossip", AddressText.withPort(machine.address(), options.gossipPort())));
            lines.add(entry("sealing-keys", credentials.sealingKeys()));
        }
        if (machine.role().votes()) {
            lines.addAll(List.of(
                    "member:", entry("client", "https://" + machine.endpoint()), entry("peer", machine.peerUrl())));
            if (join != null) {
                lines.add(entry("join", "https://" + join));
            }
            lines.add(entry("auto-compaction-retention", "1h"));
        } else {
            lines.add("store:");
        }
        lines.addAll(List.of(
                entry("ca", credentials.authorities()),
                entry("cert", credentials.certificate()),
                entry("key", credentials.key())));
        if (machine.role() == MachineRole.MEMBER) {
            lines.add("store: {}");
        }
        DurableFiles.replaceTarget(options.file(), String.join("\n", lines) + "\n");
    }

    private static String entry(String key, Object value) {
        return "  " + key + ": " + Json.quoted(value.toString());
    }

    /** Root runs these commands for a service that has its own user. */
    private void giveToOwnerOfData(Path directory) throws IOException {
        UserPrincipal owner = Files.getOwner(options.data());
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                && !Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
            try (Stream<Path> paths = Files.walk(directory)) {
                // The directory is last, so that its new owner cannot plant links meanwhile.
                for (Path path : paths.toList().reversed()) {
                    Files.getFileAttributeView(path, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                            .setOwner(owner);
                }
            }
        }
    }
}
