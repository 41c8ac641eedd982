package io.headgate.cli.cluster;

import io.headgate.base.AddressText;
import io.headgate.base.HostName;
import io.headgate.component.config.SecretFile;
import io.headgate.member.enrolment.EnrolledMachine;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe a machine to {@code cluster init} and {@code join}. */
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

    @Nullable
    String site() {
        return site;
    }

    /** Takes the name and the site of a node that is converted, unless the options give them. */
    void useDefaults(String nodeName, @Nullable String nodeSite) {
        name = name == null ? nodeName : name;
        site = site == null ? nodeSite : site;
    }

    MachineCredentials credentials() {
        return new MachineCredentials(data().resolve("cluster"));
    }

    String context() {
        return context;
    }

    /** Returns the machine, after generating its key if necessary. */
    EnrolledMachine machine(String machineName, MachineRole role, String address, MachineCredentials credentials)
            throws IOException {
        requireValid(address);
        return new EnrolledMachine(
                machineName,
                role,
                site,
                address,
                role.votes() ? ports.get(0) : 0,
                role.votes() ? ports.get(1) : 0,
                credentials.ensureKey());
    }

    /** Returns the peer URL of a member at an address, which needs no key. */
    URI peerUrl(String address) {
        requireValid(address);
        return URI.create(
                "https://" + AddressText.withPort(AddressText.of(InetAddress.ofLiteral(address)), ports.get(1)));
    }

    private void requireValid(String address) {
        if (ports.size() != 3
                || Set.copyOf(ports).size() != 3
                || ports.stream().anyMatch(port -> port < 1 || port > 65_535)) {
            throw new IllegalArgumentException("--ports: " + ports + " (expected: three different ports, 1..65535)");
        }
        if (!address.isEmpty() && InetAddress.ofLiteral(address).isAnyLocalAddress()) {
            throw new IllegalArgumentException(
                    "--address: " + address + " (expected: an address that the others can reach)");
        }
    }

    /** Returns the ports on which a node of this role listens for the others. */
    List<Integer> listeningPorts(MachineRole role) {
        return ports.subList(role.votes() ? 0 : 2, role.serves() ? 3 : 2);
    }

    int gossipPort() {
        return ports.get(2);
    }

    /** Returns whether the node file is still the example that the Debian package installed. */
    boolean isExampleFile() throws IOException {
        return Files.exists(file()) && Files.exists(PACKAGE_EXAMPLE) && Files.mismatch(file(), PACKAGE_EXAMPLE) < 0;
    }

    String startCommand() {
        return isService() ? "systemctl restart headgate" : "headgate run " + file() + " --data " + data();
    }

    /** Returns the command that stops the node, in which {@code PID} stands for its process. */
    String stopCommand() {
        return isService() ? "systemctl stop headgate" : "kill PID";
    }

    private boolean isService() {
        return file().equals(PACKAGE_FILE) && data().equals(PACKAGE_DATA);
    }
}
