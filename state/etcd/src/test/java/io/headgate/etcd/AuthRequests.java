package io.headgate.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.headgate.etcd.AuthProto.Permission;
import io.headgate.etcd.EtcdAuthProto.AuthEnableRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGrantPermissionRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleRevokePermissionRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserChangePasswordRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserGrantRoleRequest;
import io.headgate.etcd.EtcdAuthProto.AuthenticateRequest;
import io.headgate.etcd.EtcdProto.PutRequest;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.RequestOp;
import io.headgate.etcd.EtcdProto.TxnRequest;
import io.headgate.etcd.EtcdProto.WatchCreateRequest;
import java.util.Base64;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/** Short forms of the requests that the tests of authentication make. */
final class AuthRequests {
    /** The password of every user that {@link #addUser} adds. */
    static final String PASSWORD = "secret";

    private AuthRequests() {}

    static <Q extends Message, R extends Message> R call(EtcdClient client, MethodDescriptor<Q, R> method, Q request) {
        return client.call(new EtcdClient.Method<>(method, CallOptions.DEFAULT), request);
    }

    /** Returns {@code OK}, or the code and message of the error. */
    static String outcome(Runnable call) {
        try {
            call.run();
            return "OK";
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Hashes with the lowest cost, so that logins are quick. */
    static String hashed(String password) {
        String hash = OpenBSDBCrypt.generate("2a", password.getBytes(UTF_8), new byte[16], /* cost= */ 4);
        return Base64.getEncoder().encodeToString(hash.getBytes(UTF_8));
    }

    /** Adds a user, and a role of the same name for it. */
    static void addUser(EtcdClient admin, String name) {
        call(
                admin,
                EtcdAuthMethods.USER_ADD,
                AuthUserAddRequest.newBuilder()
                        .setName(name)
                        .setHashedPassword(hashed(PASSWORD))
                        .build());
        call(
                admin,
                EtcdAuthMethods.ROLE_ADD,
                AuthRoleAddRequest.newBuilder().setName(name).build());
        call(
                admin,
                EtcdAuthMethods.USER_GRANT_ROLE,
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser(name)
                        .setRole(name)
                        .build());
    }

    static void changePassword(EtcdClient admin, String name, String password) {
        call(
                admin,
                EtcdAuthMethods.USER_CHANGE_PASSWORD,
                AuthUserChangePasswordRequest.newBuilder()
                        .setName(name)
                        .setHashedPassword(hashed(password))
                        .build());
    }

    static void grant(EtcdClient admin, String role, Permission.Type type, String key, String end) {
        var permission =
                Permission.newBuilder().setPermType(type).setKey(bytes(key)).setRangeEnd(bytes(end));
        call(
                admin,
                EtcdAuthMethods.ROLE_GRANT_PERMISSION,
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(permission)
                        .build());
    }

    static void revoke(EtcdClient admin, String role, String key, String end) {
        call(
                admin,
                EtcdAuthMethods.ROLE_REVOKE_PERMISSION,
                AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(end))
                        .build());
    }

    static void enable(EtcdClient admin) {
        call(admin, EtcdAuthMethods.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance());
    }

    static String login(EtcdClient client, String name, String password) {
        return call(
                        client,
                        EtcdAuthMethods.AUTHENTICATE,
                        AuthenticateRequest.newBuilder()
                                .setName(name)
                                .setPassword(password)
                                .build())
                .getToken();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("1"));
    }

    static RangeRequest range(String key, String end) {
        return RangeRequest.newBuilder()
                .setKey(bytes(key))
                .setRangeEnd(bytes(end))
                .build();
    }

    static WatchCreateRequest watch(String key, String end) {
        return WatchCreateRequest.newBuilder()
                .setKey(bytes(key))
                .setRangeEnd(bytes(end))
                .build();
    }

    static TxnRequest txn(RequestOp.Builder operation) {
        return TxnRequest.newBuilder().addSuccess(operation).build();
    }
}
