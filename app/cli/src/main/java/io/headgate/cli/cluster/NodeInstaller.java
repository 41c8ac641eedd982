package io.headgate.cli.cluster;

import io.headgate.base.AddressText;
import io.headgate.base.DurableFiles;
import io.headgate.cli.cluster.seed.FileTrees;
import io.headgate.cli.cluster.seed.NodeFileEntries;
import io.headgate.component.config.NodeFile;
import io.headgate.member.enrolment.EnrolledMachine;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import org.jspecify.annotations.Nullable;

/** Writes the node file of a machine that {@code cluster init} or {@code join} has enrolled. */
final class NodeInstaller {
    private final MachineOptions options;

    NodeInstaller(MachineOptions options) {
        this.options = options;
    }

    /** Returns the credentials of the node, or throws if the file or the data directory belongs to something else. */
    MachineCredentials credentials() throws IOException {
        MachineCredentials credentials = options.credentials();
        if (hasOtherFile()) {
            throw new IOException(
                    options.file() + " exists, and is not a node file whose certificate can be read. To join as a"
                            + " new machine, move it aside or choose another"
                            + " --file. If the machine has lost its data, first run"
                            + " headgate cluster remove with its name.");
        }
        if (Files.exists(options.data().resolve("store")) && !credentials.isInstalled()) {
            throw new IOException(options.data() + " contains a store that was set up by hand. Choose another --data.");
        }
        return credentials;
    }

    /** Returns whether there is a file that neither these commands nor the Debian package wrote. */
    boolean hasOtherFile() throws IOException {
        return Files.exists(options.file()) && !options.isExampleFile() && !hasNodeFile(options.credentials());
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
        DurableFiles.replaceTarget(
                options.file(), entries(machine, credentials, join).text());
    }

    /** Returns the entries that every machine of a role has, after creating the directory of {@code node.files}. */
    NodeFileEntries entries(EnrolledMachine machine, MachineCredentials credentials, @Nullable String join)
            throws IOException {
        var entries = new NodeFileEntries();
        entries.put("node", "name", machine.name());
        if (machine.site() != null) {
            entries.put("node", "site", machine.site());
        }
        Path shared = options.file().resolveSibling("shared");
        Files.createDirectories(shared);
        entries.put("node", "files", shared);
        if (machine.role().serves()) {
            entries.put("node", "gossip", AddressText.withPort(machine.address(), options.gossipPort()));
            entries.put("node", "sealing-keys", credentials.sealingKeys());
        }
        String section = machine.role().votes() ? "member" : "store";
        if (machine.role().votes()) {
            entries.put(section, "client", "https://" + machine.endpoint());
            entries.put(section, "peer", machine.peerUrl());
            if (join != null) {
                entries.put(section, "join", "https://" + join);
            }
            entries.put(section, "auto-compaction-retention", "1h");
        }
        entries.put(section, "ca", credentials.authorities());
        entries.put(section, "cert", credentials.certificate());
        entries.put(section, "key", credentials.key());
        if (machine.role() == MachineRole.MEMBER) {
            entries.addSection("store");
        }
        return entries;
    }

    /** Root runs these commands for a service that has its own user. */
    void giveToOwnerOfData(Path directory) throws IOException {
        UserPrincipal owner = Files.getOwner(options.data());
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                && !Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
            FileTrees.giveTo(owner, directory);
        }
    }
}
