package io.headgate.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.AddressText;
import io.headgate.cli.CommandError;
import io.headgate.cli.ProgressReporter;
import io.headgate.member.StoreEndpoint;
import io.headgate.member.enrolment.EnrolledMachine;
import io.headgate.member.enrolment.JoinProcedure;
import io.headgate.member.enrolment.JoinToken;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRole;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate cluster join}: enrols a machine with a token. */
@Command(
        name = "join",
        description = "Join a cluster in the token's role. Verifies the cluster, checks ports, clocks and versions, and"
                + " writes a node file, or a context for a client or a guard. Can be repeated, and lets a machine"
                + " rejoin whose certificate has expired.",
        mixinStandardHelpOptions = true)
final class ClusterJoinCommand implements Callable<Integer> {
    private static final int MAX_TOKEN_BYTES = 1 << 10;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private MachineOptions options = new MachineOptions();

    @Parameters(
            index = "0",
            paramLabel = "IP:PORT",
            converter = StoreEndpoint.Converter.class,
            description = "The client address of a running member.")
    private StoreEndpoint member = new StoreEndpoint("", 0, /* isTls= */ true);

    @Parameters(index = "1", paramLabel = "TOKEN", description = "The join token, or - to read it from standard input.")
    private String tokenText = "";

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "Fail unless the token is for this role: member, witness, node, client or guard.")
    private @Nullable MachineRole expectedRole;

    @Option(
            names = "--address",
            paramLabel = "IP",
            description =
                    "The address at which the others reach this node (default: the one that leads to the member).")
    private @Nullable String address;

    @Override
    public Integer call() throws InterruptedException {
        return ClusterCommand.reporting(spec, this::join);
    }

    private String join() throws IOException {
        var token = JoinToken.parse(
                tokenText.equals("-") ? new String(System.in.readNBytes(MAX_TOKEN_BYTES), UTF_8) : tokenText);
        MachineRole role = Objects.requireNonNullElse(expectedRole, token.role());
        boolean isNode = role.votes() || role.serves();
        var nodeInstaller = new NodeInstaller(options);
        var contextInstaller = new ContextInstaller(options.context());
        MachineCredentials credentials = isNode ? nodeInstaller.credentials() : contextInstaller.credentials();
        EnrolledMachine machine = options.machine(options.name(), role, isNode ? address() : "", credentials);
        // A node that has joined before may be running.
        List<Integer> ports = isNode && !credentials.isInstalled() ? options.listeningPorts(role) : List.of();
        String contact = AddressText.of(resolved());
        try (ProgressReporter work = ProgressReporter.on(spec)) {
            work.isAt(() -> "checking the connections to the cluster, and joining");
            new JoinProcedure(contact, token, machine, warning -> CommandError.say(spec, "warning: " + warning))
                    .run(credentials, ports);
        }
        String joined = machine.name() + " joined as a " + role + ". ";
        if (!isNode) {
            contextInstaller.add(credentials);
            return joined + "Commands use it through the context " + options.context() + ".\n";
        }
        nodeInstaller.writeNodeFile(machine, credentials, contact);
        return joined + "Start it with:\n  " + options.startCommand() + "\n";
    }

    private InetSocketAddress resolved() throws IOException {
        InetSocketAddress resolved = member.address();
        if (resolved.isUnresolved()) {
            throw new IOException("cannot resolve " + member.host());
        }
        return resolved;
    }

    private String address() throws IOException {
        if (address != null) {
            return address;
        }
        // Connecting a datagram socket chooses the route, and sends nothing.
        try (var socket = new DatagramSocket()) {
            socket.connect(resolved());
            return AddressText.of(socket.getLocalAddress());
        }
    }
}
