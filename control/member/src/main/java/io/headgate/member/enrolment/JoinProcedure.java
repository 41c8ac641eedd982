package io.headgate.member.enrolment;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.member.enrolment.EnrolmentCall.Greeting;
import io.headgate.member.enrolment.EnrolmentCall.SealingNeed;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import io.headgate.process.BuildInfo;
import io.headgate.replica.RunningMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A new machine's side of a join: it verifies the cluster, checks the network, and gets its credentials. Used once. */
public final class JoinProcedure {
    /** Below the time by which the shortest certificates are backdated. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(5);

    private final JoinToken token;
    private final EnrolledMachine machine;
    private final Consumer<String> warnings;
    private final EnrolmentClient client;
    private final List<String> contact;

    /**
     * Verifies that the member at {@code endpoint} has the token's CA.
     *
     * @param handMade the certificate that the machine has used so far, if it is being adopted
     */
    public JoinProcedure(
            String endpoint,
            JoinToken token,
            EnrolledMachine machine,
            @Nullable CertifiedKey handMade,
            Consumer<String> warnings)
            throws IOException {
        this.token = token;
        this.machine = machine;
        this.warnings = warnings;
        contact = List.of(endpoint);
        Instant sent = Instant.now();
        Greeting greeting = EnrolmentClient.greetUnverified(endpoint);
        if (handMade != null
                && greeting.authorities().stream().noneMatch(pem -> ClusterCa.hasSigned(pem, handMade.leaf()))) {
            throw new EnrolmentRejected(
                    endpoint + " does not accept the certificate in this node file. The file belongs to"
                            + " another store, or the adoption has ended. To"
                            + " join as a new machine, move the file aside.");
        }
        PemFile ca = greeting.authorities().stream()
                .filter(pem -> ClusterCa.pin(pem).equals(token.pin()))
                .map(pem -> new PemFile(Path.of("the cluster's CA"), pem))
                .findAny()
                .orElseThrow(() -> new EnrolmentRejected(endpoint + " does not have the token's CA, so the token was"
                        + " not sent. It is for another cluster, or from before a rotation of the CA."));
        // With a wrong clock, the verified connections would only fail in their handshakes.
        checkClock(sent, Instant.ofEpochMilli(greeting.timeMillis()), Instant.now());
        client = new EnrolmentClient(
                JdkClientTls.context(ca, handMade),
                machine.address().isEmpty() ? null : InetAddress.ofLiteral(machine.address()),
                /* own= */ null);
    }

    /**
     * Joins, and installs the credentials. A failed check uses up no token.
     *
     * @param ports those at which the members must reach this machine; they must be free
     */
    public void run(MachineCredentials credentials, List<Integer> ports, SealingNeed sealing) throws IOException {
        checkVersion();
        List<ServerSocket> listeners = new ArrayList<>();
        List<String> reachable = new ArrayList<>();
        try {
            for (int port : ports) {
                listeners.add(listen(machine.address(), port));
            }
            EnrolmentCall.Probed cluster = probe(contact, machine.address(), List.of());
            if (credentials.isInstalled() && !cluster.known()) {
                requireReplaceable(credentials, cluster.members());
            }
            for (EnrolledMachine member : cluster.members()) {
                if (!member.name().equals(machine.name()) && isReachable(member, ports)) {
                    reachable.add(member.endpoint());
                }
            }
        } finally {
            for (ServerSocket listener : listeners) {
                listener.close();
            }
        }
        try {
            credentials.install(client.call(reachable, new EnrolmentCall.Join(token, machine, sealing)));
        } catch (EnrolmentRejected e) {
            throw ClusterAuthority.NO_SEALING_KEYS.equals(e.getMessage())
                    ? new EnrolmentRejected(e.getMessage() + ". Copy your saved file to " + credentials.sealingKeys()
                            + " with mode 600, and repeat this command.")
                    : e;
        }
        for (String member : reachable) {
            try {
                // This proves the certificate, and the member admits it from then on.
                var _ = EnrolmentClient.of(credentials).call(List.of(member), new EnrolmentCall.Renew());
            } catch (IOException e) {
                warnings.accept("a member has not confirmed the new certificate: " + ErrorText.of(e));
            }
        }
    }

    /** A client's credentials may be replaced if their cluster has been rebuilt: this one has a member's address. */
    private void requireReplaceable(MachineCredentials credentials, List<EnrolledMachine> members) throws IOException {
        String other = credentials.directory() + " belongs to another cluster. ";
        if (machine.role().votes() || machine.role().serves()) {
            throw new EnrolmentRejected(other + "Choose another --data.");
        }
        if (members.stream().map(EnrolledMachine::endpoint).noneMatch(credentials.members()::contains)) {
            throw new EnrolmentRejected(other + "Choose another --context. If that cluster is gone, first delete the"
                    + " directory, and its context from your contexts file.");
        }
    }

    static void checkClock(Instant sent, Instant theirs, Instant received) {
        if (theirs.isBefore(sent.minus(MAX_CLOCK_SKEW)) || theirs.isAfter(received.plus(MAX_CLOCK_SKEW))) {
            throw new EnrolmentRejected("this machine's clock shows " + sent.truncatedTo(ChronoUnit.SECONDS)
                    + ", and the member's " + theirs.truncatedTo(ChronoUnit.SECONDS) + ". Synchronise them to within "
                    + MAX_CLOCK_SKEW.toSeconds() + " seconds.");
        }
    }

    private void checkVersion() throws IOException {
        Greeting greeting;
        try {
            greeting = client.call(contact, new EnrolmentCall.Hello());
        } catch (IOException e) {
            throw new IOException(ErrorText.of(e) + ". Use the address that headgate cluster token create prints.", e);
        }
        Optional<String> tooOld = RunningMember.cannotJoin(greeting.format());
        // Only the store's members read its format.
        if (machine.role().votes() && tooOld.isPresent()) {
            throw new EnrolmentRejected(tooOld.get());
        }
        if (!greeting.version().equals(BuildInfo.version())) {
            warnings.accept(
                    "the member runs version " + greeting.version() + ", and this machine " + BuildInfo.version());
        }
    }

    /** Binds a port, or throws with advice for the user of {@code headgate cluster}. */
    public static ServerSocket listen(String address, int port) throws IOException {
        try {
            return new ServerSocket(port, /* backlog= */ 0, InetAddress.ofLiteral(address));
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on " + AddressText.withPort(address, port) + ": " + ErrorText.of(e)
                            + ". Check --address and --ports.",
                    e);
        }
    }

    /** Returns false for a member that is down, and throws if a running one is blocked in either direction. */
    private boolean isReachable(EnrolledMachine member, List<Integer> ports) throws IOException {
        String failure = EnrolmentClient.probe(member.address(), member.clientPort());
        if (failure != null) {
            if (!probe(contact, member.address(), List.of(member.clientPort()))
                    .failures()
                    .isEmpty()) {
                warnings.accept("the member " + member.name() + " is down, so the connections to it were not checked");
                return false;
            }
            // The member may have started between the two probes.
            failure = EnrolmentClient.probe(member.address(), member.clientPort());
        }
        if (failure == null && machine.role().votes()) {
            failure = EnrolmentClient.probe(member.address(), member.peerPort());
        }
        if (failure != null) {
            throw blocked("this machine", List.of(failure));
        }
        List<String> failures;
        try {
            failures =
                    probe(List.of(member.endpoint()), machine.address(), ports).failures();
        } catch (IOException e) {
            // It may be catching up, or have been adopted without a restart.
            warnings.accept(
                    "the connections from the member " + member.name() + " were not checked: " + ErrorText.of(e));
            return false;
        }
        if (!failures.isEmpty()) {
            throw blocked("the member " + member.name(), failures);
        }
        return true;
    }

    private static EnrolmentRejected blocked(String origin, List<String> failures) {
        return new EnrolmentRejected(
                origin + " cannot connect to " + String.join(", ", failures) + ". Check the firewalls between them.");
    }

    private EnrolmentCall.Probed probe(List<String> from, String address, List<Integer> ports) throws IOException {
        return client.call(from, new EnrolmentCall.Probe(token, machine, address, ports));
    }
}
