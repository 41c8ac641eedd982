package io.headgate.member.enrolment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.store.EphemeralMember;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls one member's service in process. */
final class EnrolmentServiceTest {
    private static final InetAddress CALLER = InetAddress.getLoopbackAddress();

    private final EphemeralMember member = new EphemeralMember();
    private final Path directory;
    private final EnrolmentService service;

    EnrolmentServiceTest(@TempDir Path directory) throws IOException, GeneralSecurityException {
        this.directory = directory;
        var own = new MachineCredentials(directory.resolve("ephemeral"));
        EnrolledMachine self = machine("ephemeral", MachineRole.MEMBER);
        own.installPlaceholder(self);
        service = new EnrolmentService(member, self.name(), own);
        own.install(service.authority().found(self, Duration.ofDays(1)));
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
                new EnrolmentCall.RetireCa(),
                new EnrolmentCall.Remove("ephemeral"),
                new EnrolmentCall.CreateToken(MachineRole.MEMBER, 60, 1))) {
            assertThat(respond(call.encode())).isEqualTo("rejected\nthis request needs a machine's certificate");
        }
        for (String malformed : List.of("", "Join", "Join\n{", "Join\n{}", "Join\nnull", "Future\n{}")) {
            assertThat(respond(malformed.getBytes(UTF_8))).startsWith("unavailable\n");
        }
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
        assertThat(respond(new EnrolmentCall.Join(token(MachineRole.NODE), machine("root", MachineRole.NODE)).encode()))
                .contains("is a user of the store");
    }

    @Test
    void onlyAMachineThatServesTrafficGetsTheSealingKeys() throws Exception {
        Files.writeString(directory.resolve("ephemeral/sealing.keys"), "the keys");
        for (MachineRole role : List.of(MachineRole.NODE, MachineRole.CLIENT, MachineRole.GUARD)) {
            var credentials = new MachineCredentials(directory.resolve(role.toString()));
            credentials.install(
                    service.authority().join(token(role), machine(role.toString(), role), /* presented= */ null));
            assertThat(Files.exists(credentials.sealingKeys())).isEqualTo(role == MachineRole.NODE);
        }
    }
}
