package io.headgate.cli.cluster;

import io.headgate.base.AddressText;
import io.headgate.base.DurableFiles;
import io.headgate.base.HostName;
import io.headgate.base.Json;
import io.headgate.cli.ContextCommand;
import io.headgate.cli.StoreContexts;
import io.headgate.component.config.NodeFile;
import io.headgate.component.config.SecretFile;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.enrolment.EnrolledMachine;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRole;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe a machine to {@code cluster init} and {@code join}, and the files that they name. */
final class MachineOptions {
    private static final Path PACKAGE_FILE = Path.of("/etc/headgate/headgate.yaml");
    private static final Path PACKAGE_DATA = Path.of("/var/lib/headgate");
    private static final Path PACKAGE_EXAMPLE = Path.of("/usr/share/headgate/headgate.yaml");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "This machine's name in the cluster (default: its host name).")
    private @Nullable String name;

    @Option(names = "--site", paramLabel = "SITE", description = "This machine's site.")
    private @Nullable String site;

    @Option(
            names = "--ports",
            paramLabel = "PORT",
            split = ",",
            description = "The store's client and peer ports, and the gossip port (default: 2379,2380,7946).")
    private List<Integer> ports = List.of(2379, 2380, 7946);

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "The node file to write (default: the Debian package's for root, or else headgate.yaml).")
    private @Nullable Path file;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The node's data directory (default: the Debian package's for root, or else that of run).")
    private @Nullable Path data;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "The context to add for commands (default: cluster).")
    private String context = "cluster";

    private static boolean isPackaged() {
        return Files.exists(PACKAGE_EXAMPLE) && Files.isWritable(PACKAGE_FILE);
    }

    Path file() {
        Path fallback = isPackaged() ? PACKAGE_FILE : Path.of("headgate.yaml");
        return Objects.requireNonNullElse(file, fallback).toAbsolutePath().normalize();
    }

    Path data() {
        Path fallback = isPackaged()
                ? PACKAGE_DATA
                : SecretFile.defaultDirectory(System.getenv(), System.getProperty("user.home", ""));
        return Objects.requireNonNullElse(data, fallback).toAbsolutePath().normalize();
    }

    String name() {
        return name == null ? HostName.local() : name;
    }

    String context() {
        return context;
    }

    /** Returns the machine, after generating its key if necessary. */
    EnrolledMachine machine(String machineName, MachineRole role, String address, MachineCredentials credentials)
            throws IOException {
        if (ports.size() != 3
                || Set.copyOf(ports).size() != 3
                || ports.stream().anyMatch(port -> port < 1 || port > 65_535)) {
            throw new IllegalArgumentException("--ports: " + ports + " (expected: three different ports, 1..65535)");
        }
        if (!address.isEmpty() && InetAddress.ofLiteral(address).isAnyLocalAddress()) {
            throw new IllegalArgumentException(
                    "--address: " + address + " (expected: an address that the others can reach)");
        }
        return new EnrolledMachine(
                machineName,
                role,
                site,
                address,
                role.votes() ? ports.get(0) : 0,
                role.votes() ? ports.get(1) : 0,
                credentials.ensureKey());
    }

    /** Returns the ports on which a node of this role listens for the others. */
    List<Integer> listeningPorts(MachineRole role) {
        return ports.subList(role.votes() ? 0 : 2, role.serves() ? 3 : 2);
    }

    /** Returns the credentials of the node, or throws if the file or the data directory belongs to something else. */
    MachineCredentials nodeCredentials() throws IOException {
        var credentials = new MachineCredentials(data().resolve("cluster"));
        boolean isExample =
                Files.exists(file()) && Files.exists(PACKAGE_EXAMPLE) && Files.mismatch(file(), PACKAGE_EXAMPLE) < 0;
        if (Files.exists(file()) && !isExample && !hasNodeFile(credentials)) {
            throw new IOException(file() + " exists, and is not this node's. An existing configuration, a store that"
                    + " was set up by hand, or etcd cannot be converted. Choose another --file.");
        }
        if (Files.exists(data().resolve("store")) && !credentials.isInstalled()) {
            throw new IOException(data() + " contains a store that was set up by hand. Choose another --data.");
        }
        return credentials;
    }

    /** Returns whether the node file has been written, which is the last step of both commands. */
    boolean hasNodeFile(MachineCredentials credentials) {
        return NodeFile.read(file()).orElse(null) instanceof NodeFile.Result.Valid valid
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
        giveToOwnerOfData(data().resolve("store"));
        List<String> lines = new ArrayList<>(List.of("node:", entry("name", machine.name())));
        if (site != null) {
            lines.add(entry("site", site));
        }
        Path shared = file().resolveSibling("shared");
        Files.createDirectories(shared);
        lines.add(entry("files", shared));
        if (machine.role().serves()) {
            lines.add(entry("gossip", AddressText.withPort(machine.address(), ports.get(2))));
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
        DurableFiles.replaceTarget(file(), String.join("\n", lines) + "\n");
    }

    private static String entry(String key, Object value) {
        return "  " + key + ": " + Json.quoted(value.toString());
    }

    /** Root runs these commands for a service that has its own user. */
    private void giveToOwnerOfData(Path directory) throws IOException {
        UserPrincipal owner = Files.getOwner(data());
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

    String startCommand() {
        return file().equals(PACKAGE_FILE) && data().equals(PACKAGE_DATA)
                ? "systemctl restart headgate"
                : "headgate run " + file() + " --data " + data();
    }

    /** Returns the credentials of the user's context, or throws if a context of that name has others. */
    MachineCredentials contextCredentials() throws IOException {
        if (!TextRule.NAME.accepts(context)) {
            throw new IllegalArgumentException(
                    "--context: " + context + " (expected: " + TextRule.NAME.expected() + ")");
        }
        StoreContexts contexts = ContextCommand.own();
        var credentials = new MachineCredentials(contexts.file()
                .toAbsolutePath()
                .normalize()
                .resolveSibling("credentials")
                .resolve(context));
        StoreConnectionSettings existing = contexts.stores().get(context);
        if (existing != null && !credentials.equals(existing.credentials())) {
            throw new IOException(
                    contexts.file() + " already has the context " + context + ". Choose another --context.");
        }
        return credentials;
    }

    void addContext(MachineCredentials credentials) throws IOException {
        ContextCommand.own()
                .add(
                        context,
                        "{ ca: " + Json.quoted(credentials.authorities().toString())
                                + ", cert: "
                                + Json.quoted(credentials.certificate().toString())
                                + ", key: " + Json.quoted(credentials.key().toString()) + " }");
    }
}
