package io.headgate.cli.cluster;

import io.headgate.cli.CommandError;
import io.headgate.cli.DurationConverter;
import io.headgate.etcd.EtcdRequestLimits;
import io.headgate.etcd.EtcdServerSettings;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.member.MemberSelector;
import io.headgate.member.MemberSettings;
import io.headgate.member.MemberValues;
import io.headgate.member.StoreMember;
import io.headgate.member.TlsFiles;
import io.headgate.member.enrolment.ClusterAuthority;
import io.headgate.member.enrolment.EnrolledMachine;
import io.headgate.member.enrolment.EnrolmentCall;
import io.headgate.member.enrolment.JoinProcedure;
import io.headgate.member.enrolment.JoinToken;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRole;
import io.headgate.replica.HistoryRetention;
import io.headgate.store.MemberStatus;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code headgate cluster init}: makes a machine the first member of a cluster. */
@Command(
        name = "init",
        description = "Create a cluster with this machine as its first member: a CA, a sealing key, a node file and a"
                + " context for your commands. Prints the command with which two more members join. Can be repeated.",
        mixinStandardHelpOptions = true)
final class ClusterInitCommand implements Callable<Integer> {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private MachineOptions options = new MachineOptions();

    @Option(
            names = "--address",
            required = true,
            paramLabel = "IP",
            description = "The address at which the other machines reach this one.")
    private String address = "";

    @Option(
            names = "--certificate-lifetime",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description =
                    "Lifetime of the machines' certificates, which renew themselves (default: 2160h, or 90 days).")
    private Duration lifetime = Duration.ofDays(90);

    @Override
    public Integer call() throws InterruptedException {
        DurationConverter.check(spec, "--certificate-lifetime", lifetime, ClusterAuthority.LIFETIMES);
        return ClusterCommand.reporting(spec, this::init);
    }

    private String init() throws IOException, GeneralSecurityException, InterruptedException {
        var nodeInstaller = new NodeInstaller(options);
        var contextInstaller = new ContextInstaller(options.context());
        MachineCredentials node = nodeInstaller.credentials();
        if (nodeInstaller.hasNodeFile(node)) {
            return "This machine is already in a cluster. Start it with:\n  " + options.startCommand()
                    + "\nTo add machines, run headgate cluster token create.\n";
        }
        MachineCredentials context = contextInstaller.credentials();
        if (context.isInstalled() && !node.isInstalled()) {
            throw new IOException(
                    "the context " + options.context() + " belongs to another cluster. Choose another --context.");
        }
        EnrolledMachine founder = options.machine(options.name(), MachineRole.MEMBER, address, node);
        EnrolledMachine operator = options.machine(options.name() + "-admin", MachineRole.CLIENT, "", context);
        if (Files.notExists(node.sealingKeys())) {
            SealingKeys.append(node.sealingKeys());
        }
        node.installPlaceholder(founder);
        JoinToken token;
        try (StoreMember member = start(founder, node)) {
            ClusterAuthority authority =
                    Objects.requireNonNull(member.enrolment()).authority();
            node.install(authority.found(founder, lifetime));
            context.install(authority.enrol(operator));
            token = authority.createToken(
                    new EnrolmentCall.CreateToken(
                            MachineRole.MEMBER, ClusterCommand.TOKEN_TTL.toSeconds(), /* uses= */ 2),
                    operator.name());
        }
        contextInstaller.add(context);
        nodeInstaller.writeNodeFile(founder, node, /* join= */ null);
        return "Wrote " + options.file() + " and the context " + options.context() + ". Keep a copy of "
                + node.sealingKeys() + ".\nStart the node with:\n  " + options.startCommand()
                + "\nWithin an hour, up to two more members can then join with:\n  "
                + ClusterCommand.joinCommand(founder.endpoint(), token) + "\n";
    }

    /** Starts the member for as long as this command needs it, which also checks its ports. */
    private StoreMember start(EnrolledMachine founder, MachineCredentials node)
            throws IOException, InterruptedException {
        var files = new TlsFiles(node.authorities(), node.certificate(), node.key());
        URI client = URI.create("https://" + founder.endpoint());
        URI peer = URI.create(founder.peerUrl());
        for (int port : options.listeningPorts(MachineRole.MEMBER)) {
            // Before the data directory records an address that cannot be used.
            JoinProcedure.listen(founder.address(), port).close();
        }
        StoreMember member = new MemberSettings(
                        new MemberSelector(founder.name(), Map.of(founder.name(), peer), /* token= */ null),
                        client,
                        client,
                        peer,
                        peer,
                        /* join= */ null,
                        files.forClients(),
                        files,
                        files.asClient(),
                        /* joinLogin= */ null,
                        MemberValues.replica(
                                /* quotaBytes= */ 0, new HistoryRetention.All(), MemberValues.DEFAULT_CACHE_BYTES),
                        EtcdServerSettings.PROGRESS_INTERVAL,
                        EtcdRequestLimits.DEFAULT)
                .start(options.data().resolve("store"), reason -> CommandError.say(spec, reason));
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        // After the timeout, the first write reports the reason.
        while (!isReady(member.member().status()) && deadlineNanos - System.nanoTime() > 0) {
            Thread.sleep(50);
        }
        return member;
    }

    private static boolean isReady(MemberStatus status) {
        return status.leader() != 0
                && status.format().agreed() == status.format().newest();
    }
}
