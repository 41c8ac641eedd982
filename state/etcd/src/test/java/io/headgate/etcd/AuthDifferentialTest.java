package io.headgate.etcd;

import static io.headgate.etcd.AuthRequests.call;
import static io.headgate.etcd.AuthRequests.watch;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs one script against etcd and Headgate, and compares responses, error codes and messages. It needs etcd 3.5.30,
 * which {@code ./verify --all} uses: earlier releases check fewer permissions. The script avoids the differences that
 * docs/reference/store-auth.md lists, which {@link StoreAuthTest} covers.
 */
@Tag("system-store")
@Tag("exhaustive")
class AuthDifferentialTest {
    /** Each line has a client, a method and a request. A login gives the client its token. */
    private static final String SCRIPT = """
        - AuthStatus
        - Authenticate name: "root" password: "x"
        - AuthDisable
        - AuthEnable
        - UserAdd options { no_password: true }
        - UserAdd name: "root" password: "pw"
        - UserAdd name: "root" options { no_password: true }
        - AuthEnable
        - UserGrantRole user: "nobody" role: "root"
        - UserGrantRole user: "root" role: "none"
        - UserGrantRole user: "root" role: "root"
        - UserGrantRole user: "root" role: "root"
        - UserAdd name: "app" password: "pw"
        - UserAdd name: "cert" options { no_password: true }
        - RoleAdd
        - RoleAdd name: "one"
        - RoleAdd name: "one"
        - RoleAdd name: "two"
        - RoleAdd name: "unused"
        - RoleGrantPermission name: "one"
        - RoleGrantPermission name: "none" perm { key: "a" }
        - RoleGrantPermission name: "one" perm { range_end: "a" }
        - RoleGrantPermission name: "one" perm { key: "b" range_end: "a" }
        - RoleGrantPermission name: "one" perm { key: "b" range_end: "b" }
        - RoleGrantPermission name: "one" perm { key: "x" range_end: "\\0" permType: READ }
        - RoleGrantPermission name: "one" perm { key: "a" range_end: "c" permType: READ }
        - RoleGrantPermission name: "one" perm { key: "a" range_end: "c" permType: READWRITE }
        - RoleGrantPermission name: "one" perm { key: "w" permType: WRITE }
        - RoleGrantPermission name: "two" perm { key: "c" range_end: "e" permType: READ }
        - UserGrantRole user: "app" role: "two"
        - UserGrantRole user: "app" role: "one"
        - LeaseGrant ID: 7 TTL: 600
        - Put key: "secret" lease: 7
        - AuthStatus
        - AuthEnable
        - Range key: "a"
        - Put key: "a"
        - Txn compare { key: "a" }
        - Watch a b
        - UserList
        - AuthDisable
        - MemberRemove ID: 5
        - MemberList
        - Status
        - Alarm
        - Compact revision: 1
        - LeaseGrant ID: 9 TTL: 600
        - LeaseTimeToLive ID: 7
        - LeaseLeases
        - Authenticate name: "nobody" password: "pw"
        - Authenticate name: "app" password: "wrong"
        - Authenticate name: "cert" password: "pw"
        root Authenticate name: "root" password: "pw"
        app Authenticate name: "app" password: "pw"
        forged Range key: "a"
        forged Put key: "a"
        forged Watch a b
        root AuthEnable
        root AuthStatus
        root UserList
        root RoleList
        root UserGet name: "nobody"
        root RoleGet role: "none"
        root RoleGet role: "root"
        root UserDelete name: "root"
        root UserDelete name: "nobody"
        root UserRevokeRole name: "root" role: "root"
        root UserRevokeRole name: "app" role: "unused"
        root UserRevokeRole name: "nobody" role: "one"
        root UserChangePassword name: "nobody"
        root RoleDelete role: "root"
        root RoleDelete role: "none"
        root RoleRevokePermission role: "one" key: "a"
        root RoleRevokePermission role: "none" key: "a"
        app UserGet name: "app"
        app UserGet name: "root"
        app UserGet name: "nobody"
        app RoleGet role: "one"
        app RoleGet role: "unused"
        app UserList
        app AuthStatus
        app RoleAdd name: "mine"
        app UserChangePassword name: "app"
        app UserGrantRole user: "app" role: "root"
        app MemberRemove ID: 5
        app Put key: "a" value: "1" prev_kv: true
        app Put key: "c"
        app Put key: "w"
        app Put key: "w" prev_kv: true
        app Put key: "w" ignore_value: true
        app Put key: "a" lease: 7
        app Put key: "a" lease: 8
        app LeaseRevoke ID: 7
        app LeaseRevoke ID: 8
        app LeaseTimeToLive ID: 7 keys: true
        app LeaseTimeToLive ID: 7
        app LeaseGrant ID: 9 TTL: 600
        app LeaseLeases
        app Compact revision: 1
        app Alarm
        app Alarm action: ACTIVATE memberID: 1 alarm: NOSPACE
        app Range key: "a" range_end: "e"
        app Range key: "a" range_end: "e\\0"
        app Range key: "w" serializable: true
        app Range key: "y" range_end: "\\0"
        app Range key: "a" range_end: "\\0" count_only: true
        app Range key: "secret" revision: 99
        app Txn compare { key: "w" }
        app Txn compare { key: "d" } success { request_put { key: "b" } }
        app Txn success { request_range { key: "a" } } failure { request_range { key: "secret" } }
        app Txn success { request_delete_range { key: "w" prev_kv: true } }
        app Txn success { request_txn { success { request_range { key: "secret" } } } }
        app Txn success { request_txn { compare { key: "secret" } } }
        app Txn success { request_put { key: "w" prev_kv: true } }
        app Txn success { request_put { key: "a" lease: 7 } }
        app DeleteRange key: "a" range_end: "d"
        app DeleteRange key: "w" prev_kv: true
        app DeleteRange key: "a" range_end: "c" prev_kv: true
        app Watch a e
        app Watch a f
        app Watch x
        root RoleDelete role: "two"
        app UserGet name: "app"
        app Range key: "d"
        root RoleRevokePermission role: "one" key: "a" range_end: "c"
        app Range key: "a"
        root UserRevokeRole name: "app" role: "one"
        app Put key: "w"
        root UserChangePassword name: "app"
        app UserGet name: "app"
        - Authenticate name: "app" password: "pw"
        root UserDelete name: "app"
        root AuthDisable
        root Range key: "secret"
        - AuthStatus
        - UserDelete name: "root"
        """;

    private final Map<String, MethodDescriptor<?, ?>> methods = new HashMap<>();

    @Test
    void responsesAndErrorsAreThoseOfEtcd(@TempDir Path directory) throws Exception {
        try (var etcd = RealEtcd.start(directory);
                var server = EphemeralServer.start()) {
            server.server().registeredServices().stream()
                    .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                    .forEach(method -> methods.put(method.getBareMethodName(), method));

            List<String> expected = run(etcd.address());
            List<String> actual = run(server.address());

            assertThat(IntStream.range(0, expected.size())
                            .filter(line -> !actual.get(line).equals(expected.get(line)))
                            .mapToObj(line -> "\nHeadgate: " + actual.get(line) + "\netcd:     " + expected.get(line)))
                    .isEmpty();
        }
    }

    private List<String> run(InetSocketAddress address) throws Exception {
        var clients = new HashMap<>(Map.of("forged", EtcdClient.withToken(address, "abc.1")));
        List<String> results = new ArrayList<>();
        try {
            for (String line : SCRIPT.lines().toList()) {
                String[] words = (line + " ").split(" ", 3);
                try {
                    Message response =
                            send(clients.computeIfAbsent(words[0], _ -> EtcdClient.to(address)), words[1], words[2]);
                    if (response instanceof EtcdAuthProto.AuthenticateResponse login) {
                        clients.put(words[0], EtcdClient.withToken(address, login.getToken()));
                        response = login.toBuilder().clearToken().build();
                    }
                    results.add(line + " -> "
                            + NormalizedResponses.of(response).toString().replaceAll("\\s+", " "));
                } catch (StatusRuntimeException e) {
                    results.add(line + " -> " + e.getMessage());
                }
            }
        } finally {
            clients.values().forEach(EtcdClient::close);
        }
        return results;
    }

    @SuppressWarnings("unchecked") // all methods have protobuf messages
    private Message send(EtcdClient client, String name, String text) throws Exception {
        if (name.equals("Watch")) {
            try (var stream = new RecordedStream(client)) {
                String end = text.substring(1).strip();
                stream.create(watch(text.substring(0, 1), end.isEmpty() ? "\0" : end));
                stream.await(responses -> !responses.isEmpty());
                return stream.answers().getFirst();
            }
        }
        var method = (MethodDescriptor<Message, Message>) Objects.requireNonNull(methods.get(name), name);
        Message.Builder request = method.parseRequest(ByteString.EMPTY.newInput()).toBuilder();
        TextFormat.merge(text, request);
        return call(client, method, request.build());
    }
}
