package io.headgate.member.enrolment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.base.Json;
import io.headgate.member.enrolment.EnrolmentCall.SealingNeed;
import io.headgate.pki.CertificateValidity;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.Member;
import io.headgate.store.auth.AuthUser;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls one member's service in process. */
final class EnrolmentServiceTest {
    private static final InetAddress CALLER = InetAddress.getLoopbackAddress();

    private final EphemeralMember member = new EphemeralMember();
    private final Path directory;
    private final EnrolmentService service;

    /** The time by which most members are ahead of this one; null if it has not heard from them. */
    private volatile @Nullable Duration majorityOffset = Duration.ZERO;

    EnrolmentServiceTest(@TempDir Path directory) throws IOException, GeneralSecurityException {
        this.directory = directory;
        var own = new MachineCredentials(directory.resolve("ephemeral"));
        EnrolledMachine self = machine("ephemeral", MachineRole.MEMBER);
        own.installPlaceholder(self);
        service = new EnrolmentService(withMajorityTime(), self.name(), own);
        own.install(service.authority().found(self, Duration.ofDays(1)));
    }

    private Member withMajorityTime() {
        return (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(),
                new Class<?>[] {Member.class},
                (_, method, arguments) -> method.getName().equals("time")
                        ? CompletableFuture.completedFuture(
                                Optional.ofNullable(majorityOffset).map(Instant.now()::plus))
                        : method.invoke(member, arguments));
    }

    @AfterEach
    void close() {
        service.close();
        member.close();
    }

    private EnrolledMachine machine(String name, MachineRole role) throws IOException {
        return new EnrolledMachine(
                name, role, null, "127.0.0.1", 1, 2, new MachineCredentials(directory.resolve(name)).ensureKey());
    }

    private JoinToken token(MachineRole role) {
        return service.authority().createToken(new EnrolmentCall.CreateToken(role, 600, 1), "ephemeral");
    }

    private String respond(byte[] request) {
        return new String(
                service.respond(CALLER, /* certificate= */ null, request).join(), UTF_8);
    }

    @Test
    void aCallerWithoutACertificateCanOnlyGreetAndJoin() {
        assertThat(respond(new EnrolmentCall.Hello().encode())).startsWith("ok");
        for (EnrolmentCall<?> call : List.of(
                new EnrolmentCall.Renew(),
                new EnrolmentCall.Inspect(),
                new EnrolmentCall.ListHandMade(),
                new EnrolmentCall.ListOldCaClients(),
                new EnrolmentCall.FetchCarryKey(),
                new EnrolmentCall.RetireCa(),
                new EnrolmentCall.Remove("ephemeral"),
                new EnrolmentCall.CreateToken(MachineRole.MEMBER, 60, 1))) {
            assertThat(respond(call.encode())).isEqualTo("rejected\nthis request needs a machine's certificate");
        }
        for (String malformed : List.of("", "Join", "Join\n{", "Join\n{}", "Join\nnull", "Future\n{}")) {
            assertThat(respond(malformed.getBytes(UTF_8))).startsWith("unavailable\n");
        }
    }

    private MachineCredentials join(MachineRole role) throws IOException, GeneralSecurityException {
        var credentials = new MachineCredentials(directory.resolve(role.toString()));
        credentials.install(service.authority()
                .join(token(role), machine(role.toString(), role), SealingNeed.NONE, /* presented= */ null));
        renew(credentials, /* isRequested= */ false);
        return credentials;
    }

    /** Renews as a command does, which presents a new certificate at once. */
    private void renew(MachineCredentials credentials, boolean isRequested)
            throws IOException, GeneralSecurityException {
        for (int call = 0; call < 2; call++) {
            credentials.install(service.authority().renew(credentials.leaf(), isRequested));
        }
    }

    private void beginRotation() throws IOException, GeneralSecurityException {
        var _ = service.authority().administer(new EnrolmentCall.RotateCa());
        renew(new MachineCredentials(directory.resolve("ephemeral")), /* isRequested= */ false);
    }

    private ClusterInventory inventory() {
        return service.authority().administer(new EnrolmentCall.Inspect());
    }

    private String respond(MachineCredentials caller, EnrolmentCall<?> call) throws IOException {
        return new String(service.respond(CALLER, caller.leaf(), call.encode()).join(), UTF_8);
    }

    @Test
    void aRotationWaitsForAClientUntilItHasKeptItsNewCertificate() throws Exception {
        MachineCredentials client = join(MachineRole.CLIENT);
        beginRotation();
        renew(client, /* isRequested= */ false);
        assertThat(inventory().behind()).containsExactly("client");

        EnrolmentState state = new EnrolmentRepository(member).local();
        Instant later = Instant.now().plus(Duration.ofHours(13));
        assertThat(ConfirmationPolicy.isKept(
                        state,
                        state.required("client"),
                        CertificateValidity.of(client.leaf()),
                        /* isRequested= */ false,
                        later))
                .isTrue();
        renew(client, /* isRequested= */ true);
        assertThat(inventory().authorities()).hasSize(1);
    }

    @Test
    void aRotationWaitsForAPipelineUntilAJobPresentsTheNewCertificate() throws Exception {
        MachineCredentials pipeline = join(MachineRole.PIPELINE);
        X509Certificate stored = pipeline.leaf();
        beginRotation();
        renew(pipeline, /* isRequested= */ false);
        assertThat(pipeline.leaf()).isEqualTo(stored);

        renew(pipeline, /* isRequested= */ true);
        assertThat(pipeline.leaf()).isNotEqualTo(stored);
        assertThat(inventory().behind()).containsExactly("pipeline");
        renew(pipeline, /* isRequested= */ false);
        assertThat(inventory().authorities()).hasSize(1);
    }

    @Test
    void aRotationIsNotFinishedWhileAWaitingMachineIsConnected() throws Exception {
        List<X509Certificate> connected =
                new ArrayList<>(List.of(join(MachineRole.CLIENT).leaf()));
        service.authority().oldConnections().follow(() -> connected);
        beginRotation();
        assertThatThrownBy(() -> service.authority().administer(new EnrolmentCall.RetireCa()))
                .hasMessageContaining("still in use by client");

        connected.clear();
        assertThat(service.authority().administer(new EnrolmentCall.RetireCa()).authorities())
                .hasSize(1);
    }

    @Test
    void aRotationWaitsForTheRestartOfAnApiServer() throws Exception {
        MachineCredentials kubernetes = join(MachineRole.KUBERNETES);
        List<X509Certificate> connected = new ArrayList<>(List.of(kubernetes.leaf()));
        service.authority().oldConnections().follow(() -> connected);
        beginRotation();
        renew(kubernetes, /* isRequested= */ true);
        assertThat(inventory().behind()).containsExactly("kubernetes");

        connected.set(0, kubernetes.leaf());
        renew(kubernetes, /* isRequested= */ true);
        assertThat(inventory().authorities()).hasSize(1);
    }

    @Test
    void aProgramThatKeepsTheFirstCaInMemoryAcceptsTheMemberAfterRotations() throws Exception {
        var own = new MachineCredentials(directory.resolve("ephemeral"));
        var first = new TrustAnchor(ClusterCa.parse(Files.readString(own.authorities())), /* nameConstraints= */ null);
        beginRotation();
        beginRotation();
        assertThat(inventory().authorities()).hasSize(1);
        own.install(service.authority().enrol(machine("ephemeral", MachineRole.MEMBER)));

        var parameters = new PKIXParameters(Set.of(first));
        parameters.setRevocationEnabled(false);
        CertPath chain = CertificateFactory.getInstance("X.509")
                .generateCertPath(PemFile.read(own.certificate()).certificates());
        assertThat(chain.getCertificates()).hasSize(3);
        assertThatNoException()
                .isThrownBy(() -> CertPathValidator.getInstance("PKIX").validate(chain, parameters));
    }

    @Test
    void aMemberWhoseClockIsAheadDatesCertificatesByTheOthers() throws Exception {
        majorityOffset = Duration.ofDays(-50);
        MachineCredentials patroni = join(MachineRole.PATRONI);
        X509Certificate issued = patroni.leaf();
        assertThat(issued.getNotBefore().toInstant()).isBefore(Instant.now().minus(Duration.ofDays(50)));

        renew(patroni, /* isRequested= */ true);
        assertThat(patroni.leaf()).isEqualTo(issued);

        majorityOffset = null;
        assertThatThrownBy(() -> renew(patroni, /* isRequested= */ true)).hasMessageContaining("compared its clock");
    }

    @Test
    void anApplicationHasOnlyItsOwnRightsAndIsReportedLongBeforeItExpires() throws Exception {
        MachineCredentials patroni = join(MachineRole.PATRONI);
        AuthUser user = Objects.requireNonNull(member.keyspace().auth().users().get("patroni"));
        assertThat(user.roles()).containsExactly("headgate-patroni");
        assertThat(respond(patroni, new EnrolmentCall.Inspect())).contains("cannot manage the cluster");
        assertThat(member.keyspace().first(KeyRange.of(Bytes.of("/headgate-cluster/machines/patroni")), 0, 1))
                .as("the key that release 0.4.0 would fail to parse")
                .isEmpty();

        EnrolmentState state = new EnrolmentRepository(member).local();
        assertThat(OverdueRenewals.of(state, Instant.now())).isEmpty();
        assertThat(OverdueRenewals.of(state, Instant.now().plus(Duration.ofHours(13))))
                .singleElement()
                .asString()
                .contains("certificate of patroni", "cluster renew");
    }

    @Test
    void allAuthorsAndOnlyTheyGetTheSameCarryKey() throws Exception {
        var fetch = new EnrolmentCall.FetchCarryKey();
        assertThat(respond(join(MachineRole.PIPELINE), fetch))
                .startsWith("ok")
                .isEqualTo(respond(join(MachineRole.CLIENT), fetch));
        assertThat(respond(join(MachineRole.GUARD), fetch)).startsWith("rejected");
    }

    @Test
    void aMemberStartsOnlyAtTheAddressAtWhichItJoined() throws IOException {
        var own = new MachineCredentials(directory.resolve("ephemeral"));
        own.requireEnrolledAt("127.0.0.1");
        own.requireEnrolledAt("0.0.0.0");
        assertThatThrownBy(() -> own.requireEnrolledAt("192.0.2.2"))
                .hasMessageContainingAll("joined at 127.0.0.1,", "is a clone", "cluster join");
    }

    @Test
    void aTokenProbesOnlyAFewPortsOfItsHolder() throws IOException {
        JoinToken token = token(MachineRole.NODE);
        EnrolledMachine node = machine("n", MachineRole.NODE);
        assertThat(respond(new EnrolmentCall.Probe(token, node, "127.0.0.2", List.of(1)).encode()))
                .startsWith("rejected");
        assertThat(respond(new EnrolmentCall.Probe(token, node, "127.0.0.1", List.of(1, 2, 3, 4)).encode()))
                .startsWith("rejected");
    }

    @Test
    void aJoinToleratesASlowResponseButNotAWrongClock() {
        Instant sent = Instant.parse("2030-01-01T00:00:00Z");
        Instant received = sent.plusSeconds(20);
        JoinProcedure.checkClock(sent, received.plusSeconds(5), received);
        for (Instant theirs : List.of(sent.minusSeconds(6), received.plusSeconds(6))) {
            assertThatThrownBy(() -> JoinProcedure.checkClock(sent, theirs, received))
                    .hasMessageContainingAll(sent.toString(), theirs.toString());
        }
    }

    @Test
    void aMachineCannotTakeTheNameOfAUserOfTheStore() throws IOException {
        assertThat(respond(new EnrolmentCall.Join(
                                token(MachineRole.NODE), machine("root", MachineRole.NODE), SealingNeed.NONE)
                        .encode()))
                .contains("is a user of the store");
    }

    @Test
    void onlyAMachineThatServesTrafficGetsTheSealingKeys() throws Exception {
        Files.writeString(directory.resolve("ephemeral/sealing.keys"), "the keys");
        for (MachineRole role : List.of(MachineRole.NODE, MachineRole.CLIENT, MachineRole.GUARD)) {
            var credentials = new MachineCredentials(directory.resolve(role.toString()));
            credentials.install(service.authority()
                    .join(token(role), machine(role.toString(), role), SealingNeed.REQUIRED, /* presented= */ null));
            assertThat(Files.exists(credentials.sealingKeys())).isEqualTo(role == MachineRole.NODE);
        }
    }

    @Test
    void withoutSealingKeysAJoinThatRequiresThemKeepsItsToken() throws IOException {
        JoinToken token = token(MachineRole.NODE);
        assertThat(respond(
                        new EnrolmentCall.Join(token, machine("a", MachineRole.NODE), SealingNeed.REQUIRED).encode()))
                .isEqualTo("rejected\nno member has the sealing keys");
        assertThat(respond(
                        new EnrolmentCall.Join(token, machine("b", MachineRole.NODE), SealingNeed.OPTIONAL).encode()))
                .startsWith("ok");
    }

    @Test
    void aNewerFormatRejectsOnlyVotersAndAnotherVersionWarns() throws Exception {
        var own = new MachineCredentials(directory.resolve("ephemeral"));
        String ca = new EnrolmentRepository(member).local().newestCa().certificate();
        try (ServerSocket newer = JdkClientTls.context(PemFile.read(own.authorities()), own.read())
                .getServerSocketFactory()
                .createServerSocket(0, 0, CALLER)) {
            Thread.ofVirtual().start(() -> greetAsNewerRelease(newer, ca));
            for (MachineRole role : MachineRole.values()) {
                List<String> warnings = new ArrayList<>();
                var credentials = new MachineCredentials(directory.resolve("new"));
                var join = new JoinProcedure(
                        "127.0.0.1:" + newer.getLocalPort(),
                        token(role),
                        machine("new", role),
                        /* handMade= */ null,
                        warnings::add);

                assertThatThrownBy(() -> join.run(credentials, List.of(), SealingNeed.NONE))
                        .hasMessageContaining(role.votes() ? "has format 999, but this release" : "got the token");
                assertThat(warnings).hasSize(role.votes() ? 0 : 1).allMatch(line -> line.contains("version 99.0.0"));
            }
        }
    }

    /** Responds to greetings, and rejects all other calls, until the socket is closed. */
    private static void greetAsNewerRelease(ServerSocket server, String ca) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                var in = new DataInputStream(client.getInputStream());
                in.skipNBytes(Integer.BYTES);
                var now = new EnrolmentCall.Greeting(
                        List.of(ca), Instant.now().toEpochMilli(), "99.0.0", /* format= */ 999);
                byte[] response = (EnrolmentCall.decode(in.readNBytes(in.readInt())) instanceof EnrolmentCall.Hello
                                ? "ok\n" + Json.line(now)
                                : "rejected\ngot the token")
                        .getBytes(UTF_8);
                client.getOutputStream()
                        .write(ByteBuffer.allocate(Integer.BYTES + response.length)
                                .putInt(response.length)
                                .put(response)
                                .array());
            } catch (IOException _) {
                // The test has ended, or its client reports the failure.
            }
        }
    }
}
