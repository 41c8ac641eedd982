package io.headgate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.store.auth.AuthChange;
import io.headgate.store.auth.AuthFailure;
import io.headgate.store.auth.AuthPrincipal;
import io.headgate.store.auth.AuthSecret;
import io.headgate.store.auth.KeyPermission;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commands are checked when they are applied, whatever the member that proposed them knew. */
class KeyspaceAuthTest {
    private static final AuthPrincipal APP = new AuthPrincipal.CertificateHolder("app");
    private static final Response DENIED = new Response.Refused(new Refusal.Auth(AuthFailure.PERMISSION_DENIED));
    private static final AuthSecret KEY =
            new AuthSecret(Bytes.of("the token key").toArray());

    private final Keyspace keyspace = new Keyspace();

    @BeforeEach
    void enable() {
        for (AuthChange change : List.of(
                new AuthChange.AddUser("root", new AuthSecret(new byte[] {1}), /* noPassword= */ false),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.AddUser("app", AuthSecret.NONE, /* noPassword= */ true),
                new AuthChange.AddRole("app"),
                new AuthChange.GrantRole("app", "app"),
                new AuthChange.GrantPermission("app", write('b', 'd')),
                new AuthChange.GrantPermission("app", write('f', 'h')),
                new AuthChange.Enable(KEY))) {
            assertThat(apply(new Command.ChangeAuth(change))).isEqualTo(new Response.AuthChanged());
        }
    }

    private static KeyPermission write(char from, char to) {
        return new KeyPermission(KeyPermission.Type.WRITE, new byte[] {(byte) from}, new byte[] {(byte) to});
    }

    /** Passes the command through its encoding, as the log does. */
    private Response apply(Command command) {
        var encoded = ByteBuffer.allocate(CommandCodec.size(command));
        CommandCodec.encode(command, encoded);
        return keyspace.apply(keyspace.slot() + 1, 0, CommandCodec.decode(encoded.flip()))
                .response();
    }

    private Response apply(AuthPrincipal principal, Command command) {
        return apply(new Command.OnBehalfOf(principal, command));
    }

    private static Command put(String key, long lease) {
        return new Command.Execute(new Operation.Put(Bytes.of(key), Bytes.EMPTY, lease, false, false, false));
    }

    @Test
    void aCommandWithoutAPrincipalIsDenied() {
        for (Command command : List.of(
                put("b", 0),
                new Command.GrantLease(1, 10),
                new Command.RevokeLease(1),
                new Command.Compact(1),
                new Command.ChangeAuth(new AuthChange.Disable()))) {
            assertThat(apply(command)).isEqualTo(new Response.Refused(new Refusal.Auth(AuthFailure.NO_CREDENTIALS)));
        }
    }

    @Test
    void aRevocationAppliesToTheNextCommand() {
        assertThat(apply(APP, put("b", 0))).isInstanceOf(Response.Written.class);
        assertThat(apply(APP, new Command.ChangeAuth(new AuthChange.GrantRole("app", "root"))))
                .isEqualTo(DENIED);
        apply(AuthPrincipal.TRUSTED, new Command.ChangeAuth(new AuthChange.RevokeRole("app", "app")));
        assertThat(apply(APP, put("b", 0))).isEqualTo(DENIED);
    }

    @Test
    void oneForeignKeyProtectsALeaseWhereverItIsAmongTheOthers() {
        long lease = 0;
        for (String foreign : List.of("a", "d", "e", "h", "z")) {
            apply(APP, new Command.GrantLease(++lease, 10));
            for (String own : List.of("b", "c", "g")) {
                assertThat(apply(APP, put(own, lease))).isInstanceOf(Response.Written.class);
            }
            apply(AuthPrincipal.TRUSTED, put(foreign, lease));
            assertThat(apply(APP, new Command.RevokeLease(lease))).as(foreign).isEqualTo(DENIED);
        }
    }

    @Test
    void aCommandThatIsOvertakenByEnablingIsSubmittedAgainWithItsPrincipal() {
        apply(AuthPrincipal.TRUSTED, new Command.ChangeAuth(new AuthChange.Disable()));
        try (var member = new EphemeralMember(keyspace)) {
            var overtaken = (Member) Proxy.newProxyInstance(
                    Member.class.getClassLoader(), new Class<?>[] {Member.class}, (proxy, method, arguments) -> {
                        if (method.isDefault()) {
                            return InvocationHandler.invokeDefault(proxy, method, arguments);
                        }
                        if (method.getName().equals("submit")) {
                            var _ = member.submit(new Command.ChangeAuth(new AuthChange.Enable(KEY)));
                        }
                        return method.invoke(member, arguments);
                    });
            CompletableFuture<Reply> reply = overtaken.submitAs(APP, put("b", 0));
            assertThat(keyspace.auth().isEnabled()).isTrue();
            assertThat(reply.join().response()).isInstanceOf(Response.Written.class);
        }
    }

    @Test
    void aBackupHasUsersAndRolesButNotTheTokenKey() {
        var bytes = ByteBuffer.allocate(1 << 16);
        try (StateWriter writer = keyspace.snapshot()) {
            assertThat(writer.write(bytes)).isFalse();
        }
        assertThat(Bytes.copyOf(bytes.array()).text()).contains("root").doesNotContain("the token key");
        var reader = new StateReader(new Keyspace());
        reader.read(bytes.flip());
        assertThat(reader.finish().auth()).isEqualTo(keyspace.auth().withTokenKey(AuthSecret.NONE));
    }
}
