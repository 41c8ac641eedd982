package io.headgate.etcd;

import com.google.protobuf.ByteString;
import io.grpc.ServerServiceDefinition;
import io.headgate.etcd.EtcdAuthProto.AuthDisableResponse;
import io.headgate.etcd.EtcdAuthProto.AuthEnableResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleAddResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleDeleteRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleDeleteResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGetRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGetResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGrantPermissionRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGrantPermissionResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleListResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleRevokePermissionRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleRevokePermissionResponse;
import io.headgate.etcd.EtcdAuthProto.AuthStatusResponse;
import io.headgate.etcd.EtcdAuthProto.AuthUserAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserAddResponse;
import io.headgate.etcd.EtcdAuthProto.AuthUserChangePasswordRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserChangePasswordResponse;
import io.headgate.etcd.EtcdAuthProto.AuthUserDeleteRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserDeleteResponse;
import io.headgate.etcd.EtcdAuthProto.AuthUserGetRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserGetResponse;
import io.headgate.etcd.EtcdAuthProto.AuthUserGrantRoleRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserGrantRoleResponse;
import io.headgate.etcd.EtcdAuthProto.AuthUserListResponse;
import io.headgate.etcd.EtcdAuthProto.AuthUserRevokeRoleRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserRevokeRoleResponse;
import io.headgate.etcd.EtcdAuthProto.AuthenticateRequest;
import io.headgate.etcd.EtcdAuthProto.AuthenticateResponse;
import io.headgate.etcd.EtcdProto.ResponseHeader;
import io.headgate.etcd.auth.AuthTokens;
import io.headgate.etcd.auth.BcryptHashes;
import io.headgate.etcd.auth.EtcdCaller;
import io.headgate.etcd.auth.HashingQueue;
import io.headgate.etcd.auth.PasswordLogin;
import io.headgate.store.Command;
import io.headgate.store.Member;
import io.headgate.store.auth.AccessRights;
import io.headgate.store.auth.AuthChange;
import io.headgate.store.auth.AuthRole;
import io.headgate.store.auth.AuthSecret;
import io.headgate.store.auth.AuthState;
import io.headgate.store.auth.AuthUser;
import io.headgate.store.auth.KeyPermission;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Implements etcd's Auth service, which manages users and roles and issues tokens. */
final class AuthService {
    /** The queue's name for the passwords that are being set. They take turns with the logins of each address. */
    private static final String NEW_PASSWORDS = "new passwords";

    private final Member member;
    private final EtcdResponseHeaders headers;
    private final PasswordLogin login;
    private final HashingQueue hashing;

    AuthService(Member member, EtcdResponseHeaders headers, PasswordLogin login, HashingQueue hashing) {
        this.member = member;
        this.headers = headers;
        this.login = login;
        this.hashing = hashing;
    }

    ServerServiceDefinition definition() {
        return new GrpcServiceBuilder(EtcdAuthProto.getDescriptor().findServiceByName("Auth"))
                .method(
                        "Authenticate",
                        AuthenticateRequest.getDefaultInstance(),
                        AuthenticateResponse.getDefaultInstance(),
                        (call, metadata) -> new UnaryHandler<AuthenticateRequest, AuthenticateResponse>(
                                        (request, _) -> authenticate(request, EtcdCaller.addressOf(call)))
                                .startCall(call, metadata))
                .unary(EtcdAuthMethods.AUTH_ENABLE, (_, caller) -> enable(caller))
                .unary(EtcdAuthMethods.AUTH_DISABLE, (_, caller) -> disable(caller))
                .unary(EtcdAuthMethods.AUTH_STATUS, (_, caller) -> status(caller))
                .unary(EtcdAuthMethods.USER_ADD, this::addUser)
                .unary(EtcdAuthMethods.USER_GET, this::user)
                .unary(EtcdAuthMethods.USER_LIST, (_, caller) -> users(caller))
                .unary(EtcdAuthMethods.USER_DELETE, this::deleteUser)
                .unary(EtcdAuthMethods.USER_CHANGE_PASSWORD, this::changePassword)
                .unary(EtcdAuthMethods.USER_GRANT_ROLE, this::grantRole)
                .unary(EtcdAuthMethods.USER_REVOKE_ROLE, this::revokeRole)
                .unary(EtcdAuthMethods.ROLE_ADD, this::addRole)
                .unary(EtcdAuthMethods.ROLE_GET, this::role)
                .unary(EtcdAuthMethods.ROLE_LIST, (_, caller) -> roles(caller))
                .unary(EtcdAuthMethods.ROLE_DELETE, this::deleteRole)
                .unary(EtcdAuthMethods.ROLE_GRANT_PERMISSION, this::grantPermission)
                .unary(EtcdAuthMethods.ROLE_REVOKE_PERMISSION, this::revokePermission)
                .build();
    }

    private CompletableFuture<AuthenticateResponse> authenticate(AuthenticateRequest request, String address) {
        return login.login(address, request.getName(), request.getPassword()).thenApply(outcome -> switch (outcome) {
            case PasswordLogin.Outcome.Accepted(var token) ->
                AuthenticateResponse.newBuilder()
                        .setHeader(headers.now())
                        .setToken(token)
                        .build();
            case PasswordLogin.Outcome.NotEnabled _ -> throw EtcdError.AUTH_NOT_ENABLED.exception();
            case PasswordLogin.Outcome.WrongPassword _ -> throw EtcdError.AUTH_FAILED.exception();
            case PasswordLogin.Outcome.NoPasswordUser _ -> throw EtcdError.NO_PASSWORD_USER.exception();
        });
    }

    private CompletableFuture<AuthEnableResponse> enable(EtcdCaller caller) {
        return change(caller, new AuthChange.Enable(AuthTokens.newKey()))
                .thenApply(header ->
                        AuthEnableResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthDisableResponse> disable(EtcdCaller caller) {
        return change(caller, new AuthChange.Disable())
                .thenApply(header ->
                        AuthDisableResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthStatusResponse> status(EtcdCaller caller) {
        return read(caller, AccessRights::isRoot)
                .thenApply(auth -> AuthStatusResponse.newBuilder()
                        .setHeader(headers.now())
                        .setEnabled(auth.isEnabled())
                        .setAuthRevision(auth.revision())
                        .build());
    }

    private CompletableFuture<AuthUserAddResponse> addUser(AuthUserAddRequest request, EtcdCaller caller) {
        boolean noPassword = request.getOptions().getNoPassword();
        CompletableFuture<AuthSecret> hashed = noPassword
                ? CompletableFuture.completedFuture(AuthSecret.NONE)
                : hash(request.getPassword(), request.getHashedPassword());
        return hashed.thenCompose(hash -> change(caller, new AuthChange.AddUser(request.getName(), hash, noPassword)))
                .thenApply(header ->
                        AuthUserAddResponse.newBuilder().setHeader(header).build());
    }

    /** As in etcd, an empty password leaves the user unable to log in with one. */
    private CompletableFuture<AuthUserChangePasswordResponse> changePassword(
            AuthUserChangePasswordRequest request, EtcdCaller caller) {
        CompletableFuture<AuthSecret> hashed =
                request.getPassword().isEmpty() && request.getHashedPassword().isEmpty()
                        ? CompletableFuture.completedFuture(AuthSecret.NONE)
                        : hash(request.getPassword(), request.getHashedPassword());
        return hashed.thenCompose(hash -> change(caller, new AuthChange.ChangePassword(request.getName(), hash)))
                .thenApply(header -> AuthUserChangePasswordResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private CompletableFuture<AuthSecret> hash(String password, String hashedPassword) {
        if (password.isEmpty() && !hashedPassword.isEmpty()) {
            return CompletableFuture.completedFuture(
                    BcryptHashes.parse(hashedPassword).orElseThrow(EtcdError.BAD_PASSWORD_HASH::exception));
        }
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > BcryptHashes.MAX_PASSWORD_BYTES) {
            throw EtcdError.PASSWORD_TOO_LONG.exception();
        }
        return hashing.submit(NEW_PASSWORDS, () -> BcryptHashes.hash(bytes));
    }

    /** A user may read its own roles. */
    private CompletableFuture<AuthUserGetResponse> user(AuthUserGetRequest request, EtcdCaller caller) {
        String name = request.getName();
        return read(
                        caller,
                        rights -> rights.user() != null && rights.user().name().equals(name))
                .thenApply(auth -> {
                    AuthUser user = auth.users().get(name);
                    if (user == null) {
                        throw EtcdError.USER_NOT_FOUND.exception();
                    }
                    return AuthUserGetResponse.newBuilder()
                            .setHeader(headers.now())
                            .addAllRoles(user.roles())
                            .build();
                });
    }

    private CompletableFuture<AuthUserListResponse> users(EtcdCaller caller) {
        return read(caller, AccessRights::isRoot)
                .thenApply(auth -> AuthUserListResponse.newBuilder()
                        .setHeader(headers.now())
                        .addAllUsers(auth.users().keySet())
                        .build());
    }

    private CompletableFuture<AuthUserDeleteResponse> deleteUser(AuthUserDeleteRequest request, EtcdCaller caller) {
        return change(caller, new AuthChange.DeleteUser(request.getName()))
                .thenApply(header ->
                        AuthUserDeleteResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthUserGrantRoleResponse> grantRole(
            AuthUserGrantRoleRequest request, EtcdCaller caller) {
        return change(caller, new AuthChange.GrantRole(request.getUser(), request.getRole()))
                .thenApply(header ->
                        AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthUserRevokeRoleResponse> revokeRole(
            AuthUserRevokeRoleRequest request, EtcdCaller caller) {
        return change(caller, new AuthChange.RevokeRole(request.getName(), request.getRole()))
                .thenApply(header -> AuthUserRevokeRoleResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private CompletableFuture<AuthRoleAddResponse> addRole(AuthRoleAddRequest request, EtcdCaller caller) {
        return change(caller, new AuthChange.AddRole(request.getName()))
                .thenApply(header ->
                        AuthRoleAddResponse.newBuilder().setHeader(header).build());
    }

    /** A user may read the roles that it has. */
    private CompletableFuture<AuthRoleGetResponse> role(AuthRoleGetRequest request, EtcdCaller caller) {
        String name = request.getRole();
        return read(
                        caller,
                        rights -> rights.user() != null && rights.user().roles().contains(name))
                .thenApply(auth -> {
                    AuthRole role = auth.roles().get(name);
                    if (role == null) {
                        throw EtcdError.ROLE_NOT_FOUND.exception();
                    }
                    var response = AuthRoleGetResponse.newBuilder().setHeader(headers.now());
                    role.permissions().forEach(permission -> response.addPerm(encode(permission)));
                    return response.build();
                });
    }

    private CompletableFuture<AuthRoleListResponse> roles(EtcdCaller caller) {
        return read(caller, AccessRights::isRoot)
                .thenApply(auth -> AuthRoleListResponse.newBuilder()
                        .setHeader(headers.now())
                        .addAllRoles(auth.roles().keySet())
                        .build());
    }

    private CompletableFuture<AuthRoleDeleteResponse> deleteRole(AuthRoleDeleteRequest request, EtcdCaller caller) {
        return change(caller, new AuthChange.DeleteRole(request.getRole()))
                .thenApply(header ->
                        AuthRoleDeleteResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthRoleGrantPermissionResponse> grantPermission(
            AuthRoleGrantPermissionRequest request, EtcdCaller caller) {
        if (!request.hasPerm()) {
            throw EtcdError.PERMISSION_NOT_GIVEN.exception();
        }
        return change(caller, new AuthChange.GrantPermission(request.getName(), decode(request.getPerm())))
                .thenApply(header -> AuthRoleGrantPermissionResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private CompletableFuture<AuthRoleRevokePermissionResponse> revokePermission(
            AuthRoleRevokePermissionRequest request, EtcdCaller caller) {
        var range = new KeyPermission(
                KeyPermission.Type.READ_WRITE,
                request.getKey().toByteArray(),
                request.getRangeEnd().toByteArray());
        return change(caller, new AuthChange.RevokePermission(request.getRole(), range))
                .thenApply(header -> AuthRoleRevokePermissionResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private CompletableFuture<ResponseHeader> change(EtcdCaller caller, AuthChange change) {
        return caller.submit(member, new Command.ChangeAuth(change)).thenApply(reply -> {
            KvResponses.orThrow(reply.response());
            return headers.at(reply.revision());
        });
    }

    /** Reads the current state, if it lets the caller do so. */
    private CompletableFuture<AuthState> read(EtcdCaller caller, Predicate<AccessRights> check) {
        return member.readIndex().thenApply(_ -> {
            AuthState auth = member.keyspace().auth();
            caller.require(auth, check);
            return auth;
        });
    }

    private static KeyPermission decode(AuthProto.Permission permission) {
        KeyPermission.Type type = switch (permission.getPermType()) {
            case READ -> KeyPermission.Type.READ;
            case WRITE -> KeyPermission.Type.WRITE;
            case READWRITE -> KeyPermission.Type.READ_WRITE;
            case UNRECOGNIZED -> throw EtcdError.INVALID_AUTH_MANAGEMENT.exception();
        };
        return new KeyPermission(
                type,
                permission.getKey().toByteArray(),
                permission.getRangeEnd().toByteArray());
    }

    private static AuthProto.Permission encode(KeyPermission permission) {
        return AuthProto.Permission.newBuilder()
                .setPermType(
                        switch (permission.type()) {
                            case READ -> AuthProto.Permission.Type.READ;
                            case WRITE -> AuthProto.Permission.Type.WRITE;
                            case READ_WRITE -> AuthProto.Permission.Type.READWRITE;
                        })
                .setKey(ByteString.copyFrom(permission.key()))
                .setRangeEnd(ByteString.copyFrom(permission.rangeEnd()))
                .build();
    }
}
