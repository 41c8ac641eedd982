package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.Client;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.headgate.etcd.AuthProto.Permission;
import io.headgate.etcd.EtcdAuthProto.AuthDisableRequest;
import io.headgate.etcd.EtcdAuthProto.AuthEnableRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGrantPermissionRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserChangePasswordRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserGrantRoleRequest;
import io.headgate.etcd.EtcdProto.LeaseKeepAliveRequest;
import io.headgate.etcd.EtcdProto.SnapshotRequest;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.LeaseHold;
import io.headgate.store.Subscription;
import io.headgate.store.Unavailable;
import io.headgate.store.Watch;
import io.headgate.store.WatchRequest;
import io.headgate.testkit.Await;
import io.headgate.testkit.SilentRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The behaviour of the clients under authentication, which must be the same with every server. */
@Timeout(120)
abstract class LoginContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Bytes KEY = Bytes.of("/app/key");
    private static final KeyRange OWN_KEYS = KeyRange.prefix(Bytes.of("/app/"));

    @TempDir
    Path directory;

    /** Closed in reverse order. */
    final List<AutoCloseable> open = new ArrayList<>();

    private final AtomicInteger logins = new AtomicInteger();
    private InetSocketAddress address;
    private EtcdConnection root;
    private EtcdLogin login;

    /** Starts a server without users, and adds it to {@link #open}. */
    abstract InetSocketAddress startServer() throws IOException;

    @BeforeEach
    void createUsers() throws IOException {
        address = startServer();
        root = connection(new EtcdLogin("root", Files.writeString(directory.resolve("root"), "root")));
        login = new EtcdLogin("app", Files.writeString(directory.resolve("app"), "first\n"));
        addUser("root", "root");
        addUser("app", "first");
        grant(OWN_KEYS);
        grant(ReservedKeys.KEYS);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @Test
    void watchesAndLeasesContinueWhileAuthenticationIsEnabledChangedAndDisabled() throws Exception {
        EtcdStore store = connect(login);
        LeaseHold lease = store.lease(Duration.ofMinutes(5));
        Subscription early = store.watch(WatchRequest.of(OWN_KEYS, 0));
        // A subscription opens its stream at the first read, which this one does with a stale session.
        Subscription late = store.watch(WatchRequest.of(OWN_KEYS, 0));
        EtcdConnection renewer = connection(new EtcdLogin("app", login.passwordFile()));
        var renewal = LeaseKeepAliveRequest.newBuilder().setID(lease.id()).build();
        List<Runnable> steps = List.of(() -> {}, this::enable, () -> rotate("second"), this::disable, this::enable);

        for (int step = 0; step < steps.size(); step++) {
            steps.get(step).run();
            if (step == 1) {
                assertThat(take(late, 1)).containsExactly("0");
            }
            assertThat(renewer.call(EtcdMethods.LEASE_KEEP_ALIVE, renewal, TIMEOUT)
                            .getTTL())
                    .isPositive();
            store.put(KEY, Bytes.of(String.valueOf(step)), lease.id());
            assertThat(take(early, 1)).containsExactly(String.valueOf(step));
        }

        assertThat(take(late, 4)).containsExactly("1", "2", "3", "4");
        assertThat(store.get(KEY).orElseThrow().version())
                .as("each write happened once")
                .isEqualTo(steps.size());
    }

    @Test
    void aClientOfSeveralMembersLogsInAlthoughTheFirstIsSilent() throws IOException {
        enable();
        var silent = new SilentRelay(address);
        open.add(silent);
        silent.silence();
        List<URI> members = IntStream.of(silent.port(), address.getPort())
                .mapToObj(port -> URI.create("http://127.0.0.1:" + port))
                .toList();

        try (var store = EtcdStore.connect(members, /* tls= */ null, login, TIMEOUT)) {
            store.put(KEY, Bytes.of("value"), /* lease= */ 0);
            assertThat(store.delete(OWN_KEYS)).isEqualTo(1);
        }
    }

    @Test
    void concurrentCallsOnSeveralConnectionsShareOneLogin() {
        List<EtcdStore> stores = List.of(connect(login), connect(login));
        enable();
        logins.set(0);

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, 16)
                    .mapToObj(i ->
                            CompletableFuture.runAsync(() -> stores.get(i % 2).get(KEY), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(logins).hasValue(1);
    }

    @Test
    void aPasswordCanBeChangedInTheFileFirstOrOnTheServerFirst() throws Exception {
        enable();
        EtcdStore store = connect(login);

        Files.writeString(login.passwordFile(), "second");
        // Revokes the token, but keeps the password.
        changePassword("first");
        store.put(KEY, Bytes.of("with the previous password"));

        changePassword("third");
        logins.set(0);
        var waiting = CompletableFuture.supplyAsync(() -> store.get(KEY), Thread::startVirtualThread);
        Await.until(() -> "a retry of both passwords", () -> logins.get() > 2 || waiting.isDone());
        Files.writeString(login.passwordFile(), "third");
        assertThat(waiting.join()).isPresent();
    }

    @Test
    void aWrongPasswordIsADefiniteErrorAndIsRetriedWithBackoff() throws Exception {
        Files.writeString(login.passwordFile(), "wrong");
        EtcdStore store = connect(login);
        enable();
        logins.set(0);

        for (int i = 0; i < 50; i++) {
            assertThat(denial(() -> store.put(KEY, KEY)))
                    .endsWith("cannot log in as app: the store has no such user, or rejects the password in "
                            + login.passwordFile());
        }
        assertThat(logins.get()).isBetween(1, 25);
        assertThat(denial(() -> connect(login))).startsWith("cannot log in as app");

        Files.writeString(login.passwordFile(), "first");
        store.put(KEY, KEY);
    }

    @Test
    void aMissingPermissionNamesTheUserAndTheKeys() throws Exception {
        enable();
        EtcdStore store = connect(login);
        Bytes other = Bytes.of("/other/key");

        assertThat(denial(() -> store.get(other)))
                .isEqualTo("permission denied: user app needs read access to \"/other/key\"");
        assertThat(denial(() -> store.put(other, other)))
                .isEqualTo("permission denied: user app needs write access to the reserved prefix \"\\x00headgate/\","
                        + " \"/other/key\"");
        assertThat(denial(() ->
                        store.watch(WatchRequest.of(KeyRange.prefix(other), 0)).next()))
                .isEqualTo("permission denied: user app needs read access to the prefix \"/other/key\"");
        assertThatThrownBy(() ->
                        connection(login).stream(EtcdMethods.SNAPSHOT, SnapshotRequest.getDefaultInstance(), TIMEOUT))
                .isInstanceOf(EtcdAccessDenied.class)
                .hasMessageEndingWith("user app needs the root role for Snapshot");
        assertThat(denial(() -> connect(null).get(KEY))).startsWith("the store requires a login");
        assertThat(logins).hasValue(1);
        // This connection last logged in before authentication was enabled.
        assertThat(root.stream(EtcdMethods.SNAPSHOT, SnapshotRequest.getDefaultInstance(), TIMEOUT))
                .hasNext();
    }

    private static String denial(ThrowingCallable call) {
        Unavailable failure = catchThrowableOfType(Unavailable.class, call);
        assertThat(failure.reason()).as(failure.toString()).isEqualTo(Unavailable.Reason.DENIED);
        assertThat(failure.definite()).isTrue();
        return String.valueOf(failure.getMessage());
    }

    private static List<String> take(Subscription subscription, int count) throws InterruptedException {
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            ((Watch.Polled.Events) subscription.next())
                    .events()
                    .forEach(event -> values.add(event.current().value().text()));
        }
        return values;
    }

    private EtcdStore connect(@Nullable EtcdLogin as) {
        var counter = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                if ("Authenticate".equals(method.getBareMethodName())) {
                    logins.incrementAndGet();
                }
                return next.newCall(method, options);
            }
        };
        var store = EtcdStore.connect(
                Client.builder()
                        .endpoints("http://127.0.0.1:" + address.getPort())
                        .interceptor(counter),
                as,
                TIMEOUT);
        open.add(store);
        return store;
    }

    private EtcdConnection connection(EtcdLogin as) throws IOException {
        var connection = EtcdConnection.to("127.0.0.1", address.getPort(), /* tls= */ null, as);
        open.add(connection);
        return connection;
    }

    /** Adds a user with a role of the same name. */
    private void addUser(String name, String password) {
        root.call(
                EtcdAuthMethods.USER_ADD,
                AuthUserAddRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build(),
                TIMEOUT);
        root.call(
                EtcdAuthMethods.ROLE_ADD,
                AuthRoleAddRequest.newBuilder().setName(name).build(),
                TIMEOUT);
        root.call(
                EtcdAuthMethods.USER_GRANT_ROLE,
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser(name)
                        .setRole(name)
                        .build(),
                TIMEOUT);
    }

    private void grant(KeyRange range) {
        ByteString key = KvResponses.bytes(range.from());
        var permission = Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(key)
                .setRangeEnd(EtcdReads.rangeEnd(range));
        root.call(
                EtcdAuthMethods.ROLE_GRANT_PERMISSION,
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("app")
                        .setPerm(permission)
                        .build(),
                TIMEOUT);
    }

    private void enable() {
        root.call(EtcdAuthMethods.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance(), TIMEOUT);
    }

    private void disable() {
        root.call(EtcdAuthMethods.AUTH_DISABLE, AuthDisableRequest.getDefaultInstance(), TIMEOUT);
    }

    private void rotate(String password) {
        try {
            Files.writeString(login.passwordFile(), password);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        changePassword(password);
    }

    private void changePassword(String password) {
        root.call(
                EtcdAuthMethods.USER_CHANGE_PASSWORD,
                AuthUserChangePasswordRequest.newBuilder()
                        .setName("app")
                        .setPassword(password)
                        .build(),
                TIMEOUT);
    }
}
