package io.headgate.cli.cluster;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.cli.CommandError;
import io.headgate.cli.DurationConverter;
import io.headgate.cli.ProgressReporter;
import io.headgate.cli.StoreClientOptions;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.member.enrolment.ClusterAuthority;
import io.headgate.member.enrolment.ClusterInventory;
import io.headgate.member.enrolment.EnrolmentCall;
import io.headgate.member.enrolment.EnrolmentClient;
import io.headgate.member.enrolment.EnrolmentRejected;
import io.headgate.member.enrolment.JoinToken;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.member.enrolment.MachineRenewal;
import io.headgate.member.enrolment.MachineRole;
import io.headgate.telemetry.TextTable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The subcommands of {@code headgate cluster} that call the members of an existing cluster. */
final class ClusterAdminCommands {
    private static final String ADOPTING =
            "Hand-made certificates are accepted until you run headgate cluster rotate-ca --finish.\n";

    private ClusterAdminCommands() {}

    /** A subcommand with the options of a store's client. */
    abstract static class MemberCall implements Callable<Integer> {
        @Spec
        CommandSpec spec = CommandSpec.create();

        @Mixin
        StoreClientOptions client = new StoreClientOptions();

        /** Makes the calls, and prints the result. */
        abstract void run() throws IOException, InterruptedException;

        @Override
        public Integer call() throws InterruptedException {
            try {
                run();
                return CommandLine.ExitCode.OK;
            } catch (EnrolmentRejected rejected) {
                return client.failed(rejected);
            } catch (FileSystemException e) {
                return CommandError.say(spec, e);
            } catch (IOException e) {
                return client.failed(ErrorText.of(e));
            }
        }

        MachineCredentials credentials() throws IOException {
            MachineCredentials credentials = client.access().credentials();
            if (credentials == null) {
                throw new IOException("these credentials are not from headgate cluster init or join. Select such a"
                        + " context with --context.");
            }
            return credentials;
        }

        List<String> members() throws IOException {
            return client.endpoints().stream()
                    .map(each -> AddressText.of(each.address()))
                    .toList();
        }

        <R> R send(EnrolmentCall<R> call) throws IOException {
            return EnrolmentClient.of(credentials()).call(members(), call);
        }
    }

    /** {@code cluster list}. */
    @Command(
            name = "list",
            description = "List the machines with their certificates, and the usable join tokens.",
            mixinStandardHelpOptions = true)
    static final class ListMachines extends MemberCall {

        @Override
        void run() throws IOException {
            ClusterInventory inventory = send(new EnrolmentCall.Inspect());
            TextTable machines = table("MACHINE", "ROLE", "SITE", "ADDRESS", "CA", "EXPIRES");
            inventory
                    .machines()
                    .forEach(each -> machines.row(
                            each.name(),
                            each.role(),
                            cell(each.site()),
                            cell(each.address()),
                            cell(each.ca()),
                            inventory.mustRejoin(each) ? "must rejoin" : cell(each.expires())));
            TextTable tokens = table("TOKEN", "ROLE", "USES", "EXPIRES", "CREATED BY");
            inventory
                    .tokens()
                    .forEach(each -> tokens.row(
                            each.id(), each.role(), String.valueOf(each.usesLeft()), each.expires(), each.creator()));
            client.print(
                    machines.render()
                            + (tokens.isEmpty() ? "" : "\n" + tokens.render())
                            + (inventory.acceptsHandMade() ? "\n" + ADOPTING : ""),
                    inventory);
        }

        private static TextTable table(String... columns) {
            return new TextTable(Stream.of(columns).map(TextTable.Column::text).toArray(TextTable.Column[]::new));
        }

        private static String cell(@Nullable String text) {
            return text == null || text.isEmpty() ? "-" : text;
        }
    }

    /** {@code cluster token}. */
    @Command(
            name = "token",
            description = "Create or revoke a join token.",
            subcommands = {CreateToken.class, RevokeToken.class},
            mixinStandardHelpOptions = true)
    static final class Tokens implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Override
        public Integer call() {
            throw new ParameterException(spec.commandLine(), "missing subcommand (expected: create or revoke)");
        }
    }

    /** {@code cluster token create}. */
    @Command(
            name = "create",
            description = "Create a join token, and print the command that uses it.",
            mixinStandardHelpOptions = true)
    static final class CreateToken extends MemberCall {

        @Option(
                names = "--role",
                required = true,
                paramLabel = "ROLE",
                description = "The role that it grants: member, witness, node, client, guard, pipeline, patroni or"
                        + " kubernetes.")
        private MachineRole role = MachineRole.NODE;

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                description = "Time until it expires (default: 1h).")
        private Duration ttl = ClusterCommand.TOKEN_TTL;

        @Option(
                names = "--uses",
                paramLabel = "N",
                description = "Number of machines that can join with it (default: 1).")
        private int uses = 1;

        @Option(
                names = "--data",
                paramLabel = "DIR",
                description = "On a member: use the credentials in its data directory instead of a context.")
        private @Nullable Path data;

        @Override
        MachineCredentials credentials() throws IOException {
            if (data == null) {
                return super.credentials();
            }
            var own = new MachineCredentials(data.resolve("cluster"));
            if (!own.isInstalled()) {
                throw new IOException(data
                        + " has no readable credentials of a cluster. Pass the --data of headgate run, as its owner.");
            }
            return own;
        }

        @Override
        List<String> members() throws IOException {
            return data == null ? super.members() : credentials().members();
        }

        @Override
        void run() throws IOException {
            client.check("--ttl", ttl, ClusterAuthority.TOKEN_TTLS);
            var create = new EnrolmentCall.CreateToken(role, ttl.toSeconds(), uses);
            // The list in the credentials can be a minute old, and name only members that have been replaced.
            List<String> members = send(new EnrolmentCall.Renew()).members();
            String member = EnrolmentClient.of(credentials()).firstEnrolling(members);
            JoinToken token = send(create);
            client.print(
                    ClusterCommand.joinCommand(member, token) + "\n",
                    new TreeMap<>(Map.of("id", token.id(), "token", token.text(), "member", member)));
        }
    }

    /** {@code cluster token revoke}. */
    @Command(
            name = "revoke",
            description = "Revoke a join token. Machines that have used it stay.",
            mixinStandardHelpOptions = true)
    static final class RevokeToken extends MemberCall {

        @Parameters(paramLabel = "ID", description = "The token's id, as headgate cluster list shows it.")
        private String id = "";

        @Override
        void run() throws IOException {
            client.print("revoked token " + id + "\n", send(new EnrolmentCall.RevokeToken(id)));
        }
    }

    /** {@code cluster remove}. */
    @Command(
            name = "remove",
            description = "Remove a machine: end its access and its open connections, and print what to rotate.",
            mixinStandardHelpOptions = true)
    static final class RemoveMachine extends MemberCall {

        @Parameters(paramLabel = "NAME", description = "The machine's name.")
        private String name = "";

        @Override
        void run() throws IOException {
            ClusterInventory before = send(new EnrolmentCall.Inspect());
            // Saves the current members, because the credentials may know only the one that is removed.
            credentials().install(send(new EnrolmentCall.Renew()));
            ClusterInventory after = send(new EnrolmentCall.Remove(name));
            String advice = before.machines().stream()
                    .filter(each -> each.name().equals(name))
                    .map(each -> advice(each.knownRole(), after))
                    .collect(Collectors.joining());
            client.print("removed " + name + "\n" + advice + (after.acceptsHandMade() ? ADOPTING : ""), after);
        }

        private static String advice(MachineRole role, ClusterInventory cluster) {
            if (role == MachineRole.GUARD || role.isUnattended()) {
                return "";
            }
            String again = cluster.authorities().size() > 1 ? ", once the current rotation has ended" : "";
            return (role.serves()
                            ? "Stop its node, which keeps serving its last configuration."
                                    + " Unless you replace it, take its address out of\n"
                                    + "sites, then run headgate nodes remove with its name.\n"
                            : "")
                    + "If its disk may be in other hands, replace what it knew:\n"
                    + "  the nodes' secret: headgate secret rotate\n"
                    + (role.votes() ? "  the CA's key: headgate cluster rotate-ca" + again + "\n" : "")
                    + (role.serves()
                            ? "  the sealing keys, and the keys that they protect: see \"After a leak\" in the manual\n"
                            : "");
        }
    }

    /** {@code cluster rotate-ca}. */
    @Command(
            name = "rotate-ca",
            description = "Replace the cluster's CA without an outage, or continue a rotation. The old CA is trusted"
                    + " until every machine has a certificate from the new one.",
            mixinStandardHelpOptions = true)
    static final class RotateCa extends MemberCall {
        private static final DurationBounds WAIT = new DurationBounds(Duration.ZERO, Duration.ofHours(1));

        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                description = "How long to wait for the machines (default: 3m).")
        private Duration wait = Duration.ofMinutes(3);

        @Option(
                names = "--finish",
                description = "End an adoption, or the current rotation. Machines that still use the old CA must"
                        + " rejoin. Fails while one of them is connected.")
        private boolean finishes;

        @Override
        void run() throws IOException, InterruptedException {
            client.check("--wait", wait, WAIT);
            if (!finishes) {
                var _ = send(new EnrolmentCall.RotateCa());
            }
            MachineRenewal.renewAndKeep(credentials());
            ClusterInventory done = finishes ? send(new EnrolmentCall.RetireCa()) : await();
            String rejoin = done.behind().isEmpty() ? "" : "must rejoin: " + String.join(", ", done.behind()) + "\n";
            client.print("only CA " + done.authorities().getLast() + " is trusted\n" + rejoin, done);
        }

        private ClusterInventory await() throws IOException, InterruptedException {
            long deadlineNanos = System.nanoTime() + wait.toNanos();
            try (ProgressReporter work = ProgressReporter.on(spec)) {
                while (true) {
                    MachineRenewal.renewIfDue(credentials());
                    ClusterInventory now = send(new EnrolmentCall.Inspect());
                    if (now.behind().contains(credentials().name())) {
                        // The member that responded first may not have known the new CA yet.
                        MachineRenewal.renewAndKeep(credentials());
                    }
                    if (now.authorities().size() == 1) {
                        return now;
                    }
                    String behind = String.join(", ", now.behind());
                    if (deadlineNanos - System.nanoTime() <= 0) {
                        throw new IOException("the rotation continues, and waits for " + behind + ". For a client, a"
                                + " pipeline or an application, run headgate cluster renew with its credentials."
                                + " Remove machines that are gone, or use --finish. It ends by itself, which"
                                + " headgate cluster list shows; after that, this command starts another.");
                    }
                    work.isAt(() -> "waiting for " + behind);
                    Thread.sleep(1_000);
                }
            }
        }
    }
}
