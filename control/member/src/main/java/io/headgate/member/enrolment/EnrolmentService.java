package io.headgate.member.enrolment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.etcd.ClientGate;
import io.headgate.etcd.EtcdServer;
import io.headgate.member.enrolment.EnrolmentCall.Grant;
import io.headgate.member.enrolment.EnrolmentCall.Greeting;
import io.headgate.pki.CertificateText;
import io.headgate.process.BuildInfo;
import io.headgate.store.AbortedException;
import io.headgate.store.Member;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's part of enrolment: it admits clients and peers, authorizes the {@link EnrolmentCall}s on the client port,
 * and renews the member's own certificate. Thread-safe.
 */
public final class EnrolmentService implements ClientGate, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EnrolmentService.class);

    /** The longest time for which this member keeps the connections of a removed machine on its client port. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** The time between the warnings about overdue certificates. */
    private static final Duration WARNING_INTERVAL = Duration.ofHours(6);

    /** A member's client, peer and gossip ports. */
    private static final int MAX_PROBED_PORTS = 3;

    private final Member member;
    private final EnrolmentRepository repository;
    private final ClusterAuthority authority;
    private final ExecutorService calls;
    private final SupervisedTask follower;
    private final SupervisedTask renewal;
    private final SupervisedTask expiryWarnings;

    private final CompletableFuture<Void> removed = new CompletableFuture<>();

    /** Written under this monitor, and read by event loops. */
    private volatile EnrolmentState state = EnrolmentState.EMPTY;

    private volatile Consumer<String> audit = LOG::warn;
    private volatile Runnable disconnectRejected = () -> {};
    private volatile Supplier<List<X509Certificate>> connected = List::of;

    /** Confined to the task that follows the state. */
    private boolean hasCheckedAccounts;

    /** Confined to the task that renews the certificate. */
    private boolean hasAdvisedRejoin;

    public EnrolmentService(Member member, String name, MachineCredentials credentials) throws IOException {
        this.member = member;
        repository = new EnrolmentRepository(member);
        authority = new ClusterAuthority(
                member, repository, credentials, name, credentials.read().privateKey());
        var tasks = new TaskSupervisor();
        calls = tasks.executor("enrolment");
        renewal = tasks.task(
                "certificate-renewal", new MachineRenewal(credentials, current -> renew(credentials, current)));
        expiryWarnings = tasks.task("certificate-expiry", () -> {
            OverdueRenewals.of(repository.local(), Instant.now()).forEach(LOG::warn);
            return WARNING_INTERVAL;
        });
        follower = tasks.task("enrolment-state", () -> {
            refresh();
            if (state.isAdopting() && !hasCheckedAccounts && member.leader() != 0) {
                authority.addMissingAccounts();
                hasCheckedAccounts = true;
            }
            return POLL_INTERVAL;
        });
        state = repository.local();
    }

    /** A member that missed its removal or a rotation has no leader, and cannot learn the reason on the peer port. */
    private Grant renew(MachineCredentials credentials, X509Certificate current) throws GeneralSecurityException {
        List<String> others = state.members().stream()
                .filter(each -> !each.publicKey().equals(EnrolledMachine.text(current.getPublicKey())))
                .map(EnrolledMachine::endpoint)
                .toList();
        if (member.leader() == 0 && !others.isEmpty()) {
            try {
                var _ = EnrolmentClient.of(credentials).call(others, new EnrolmentCall.Renew());
            } catch (IOException | EnrolmentRejected e) {
                if (ClusterAuthority.REMOVED.equals(ErrorText.of(e))) {
                    removed.complete(null);
                } else if (!hasAdvisedRejoin && ErrorText.of(e).contains(EnrolmentClient.CA_NOT_TRUSTED)) {
                    hasAdvisedRejoin = true;
                    LOG.warn("This member may have been restored from an old snapshot: {}", ErrorText.of(e));
                }
            }
        }
        return authority.renew(current, /* isRequested= */ false);
    }

    /** Completes when another member reports that this one was removed. */
    public CompletableFuture<Void> removed() {
        return removed.copy();
    }

    /** Starts following the state for a server that has this gate. */
    public void start(EtcdServer server) {
        disconnectRejected = () -> server.disconnectRejected(this);
        connected = server::clientCertificates;
        authority.oldConnections().follow(connected);
        expiryWarnings.wake();
        follower.wake();
        renewal.wake();
    }

    /** Sends a line for each join and change to a node's audit log, instead of the member's warnings. */
    public void auditTo(Consumer<String> log) {
        audit = log;
    }

    public ClusterAuthority authority() {
        return authority;
    }

    private synchronized void refresh() {
        EnrolmentState before = state;
        EnrolmentState next = repository.local();
        state = next;
        if (!next.removed().equals(before.removed()) || next.isAdopting() != before.isAdopting()) {
            disconnectRejected.run();
        }
        if (next.trust().authorities().size() != before.trust().authorities().size()) {
            renewal.wake();
        }
        if (before.isRotating() && !next.isRotating()) {
            audit.accept("the rotation of the CA has ended, and only CA "
                    + next.newestCa().id() + " is trusted");
        }
    }

    @Override
    public boolean admits(X509Certificate certificate) {
        EnrolmentState now = state;
        return now.identify(certificate) != null || now.isHandMade(certificate);
    }

    /** Returns whether a trusted certificate may use the peer port of a member, whose service may not exist yet. */
    public static boolean admitsPeer(@Nullable EnrolmentService service, X509Certificate certificate) {
        return (service == null ? EnrolmentState.EMPTY : service.state).admitsPeer(certificate);
    }

    @Override
    public CompletableFuture<byte[]> respond(
            InetAddress client, @Nullable X509Certificate certificate, byte[] request) {
        return CompletableFuture.supplyAsync(
                () -> response(client, certificate, request).getBytes(UTF_8), calls);
    }

    private String response(InetAddress client, @Nullable X509Certificate certificate, byte[] request) {
        try {
            Object result = execute(EnrolmentCall.decode(request), client, certificate);
            refresh();
            return "ok\n" + Json.line(result);
        } catch (EnrolmentRejected e) {
            return (e.isFinal() ? "rejected\n" : "unavailable\n") + e.getMessage();
        } catch (Unavailable | AbortedException | RefusedException | GeneralSecurityException e) {
            return "unavailable\n" + ErrorText.of(e);
        } catch (RuntimeException _) {
            // Not logged, because any client can cause it.
            return "unavailable\nthe request is malformed, or the member failed to process it";
        }
    }

    private Object execute(EnrolmentCall<?> call, InetAddress client, @Nullable X509Certificate certificate)
            throws GeneralSecurityException {
        return switch (call) {
            case EnrolmentCall.Hello _ -> greeting();
            case EnrolmentCall.Probe probe -> probe(probe, client, certificate);
            case EnrolmentCall.Join(var token, var machine, var sealing) -> {
                Grant grant = authority.join(token, machine, sealing, certificate);
                audit.accept(machine.role() + " " + machine.name() + " joined from " + AddressText.of(client) + " with "
                        + token);
                yield grant;
            }
            case EnrolmentCall.Renew(var requested) ->
                authority.renew(required(certificate), Objects.equals(requested, true));
            case EnrolmentCall.FetchCarryKey _ -> {
                if (authority.identifyNow(required(certificate)).machine().role() != MachineRole.PIPELINE) {
                    var _ = administrator(certificate);
                }
                yield authority.carryKey();
            }
            case EnrolmentCall.ListOldCaClients _ -> {
                var _ = administrator(certificate);
                yield new EnrolmentCall.ClientNames(authority.oldConnections().here(repository.local()));
            }
            case EnrolmentCall.CreateToken create -> {
                String caller = administrator(certificate);
                JoinToken token = authority.createToken(create, caller);
                audit.accept(caller + " created " + token + " for the role " + token.role());
                yield token;
            }
            case EnrolmentCall.ListHandMade _ -> {
                var _ = administrator(certificate);
                yield new EnrolmentCall.ClientNames(connected.get().stream()
                        .filter(state::isHandMade)
                        .map(each -> new CertificateText(each).commonName())
                        .distinct()
                        .toList());
            }
            case EnrolmentCall.Administer change -> {
                String caller = administrator(certificate);
                ClusterInventory inventory = authority.administer(change);
                switch (change) {
                    case EnrolmentCall.Inspect _ -> {}
                    case EnrolmentCall.RevokeToken(var id) -> audit.accept(caller + " revoked token " + id);
                    case EnrolmentCall.Remove(var name) -> audit.accept(caller + " removed " + name);
                    case EnrolmentCall.RotateCa _ -> audit.accept(caller + " requested a rotation of the CA");
                    case EnrolmentCall.RetireCa _ -> audit.accept(caller + " ended the trust in the old CA");
                }
                yield inventory;
            }
        };
    }

    private Greeting greeting() {
        EnrolmentState now = repository.local();
        var _ = now.newestCa();
        return new Greeting(
                now.trust().authorities().stream().map(ClusterCa::certificate).toList(),
                Instant.now().toEpochMilli(),
                BuildInfo.version(),
                member.status().format().agreed());
    }

    /** A token's holder can probe only itself and the members, so that it cannot scan this member's networks. */
    private EnrolmentCall.Probed probe(
            EnrolmentCall.Probe probe, InetAddress client, @Nullable X509Certificate certificate) {
        EnrolmentState now = authority.check(probe.token(), probe.machine(), certificate);
        List<EnrolledMachine> members = now.members();
        boolean isMember = members.stream()
                .anyMatch(each ->
                        each.address().equals(probe.address()) && probe.ports().equals(List.of(each.clientPort())));
        if (probe.ports().size() > MAX_PROBED_PORTS
                || !(isMember || probe.ports().isEmpty() || probe.address().equals(AddressText.of(client)))) {
            throw new EnrolmentRejected("this machine's connection came from " + AddressText.of(client)
                    + ", not from its --address. Machines must reach each other without NAT.");
        }
        List<String> failures = probe.ports().stream()
                .map(port -> EnrolmentClient.probe(probe.address(), port))
                .filter(Objects::nonNull)
                .toList();
        return new EnrolmentCall.Probed(
                failures, members, now.machines().containsKey(probe.machine().name()));
    }

    private static X509Certificate required(@Nullable X509Certificate certificate) {
        if (certificate == null) {
            throw new EnrolmentRejected("this request needs a machine's certificate");
        }
        return certificate;
    }

    /** Returns the name of a caller that may change the cluster, or throws. */
    private String administrator(@Nullable X509Certificate certificate) {
        EnrolledMachine caller = authority.identifyNow(required(certificate)).machine();
        if (caller.role().profile() != null) {
            throw new EnrolmentRejected(caller.name() + " has the role " + caller.role()
                    + ", which cannot manage the cluster. Use a client or a member.");
        }
        return caller.name();
    }

    @Override
    public void close() {
        calls.shutdownNow();
        follower.close();
        renewal.close();
        expiryWarnings.close();
    }
}
