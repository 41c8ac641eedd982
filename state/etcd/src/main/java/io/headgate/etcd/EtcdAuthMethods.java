package io.headgate.etcd;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.headgate.etcd.EtcdAuthProto.AuthDisableRequest;
import io.headgate.etcd.EtcdAuthProto.AuthDisableResponse;
import io.headgate.etcd.EtcdAuthProto.AuthEnableRequest;
import io.headgate.etcd.EtcdAuthProto.AuthEnableResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleAddRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleAddResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleDeleteRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleDeleteResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGetRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGetResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGrantPermissionRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleGrantPermissionResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleListRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleListResponse;
import io.headgate.etcd.EtcdAuthProto.AuthRoleRevokePermissionRequest;
import io.headgate.etcd.EtcdAuthProto.AuthRoleRevokePermissionResponse;
import io.headgate.etcd.EtcdAuthProto.AuthStatusRequest;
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
import io.headgate.etcd.EtcdAuthProto.AuthUserListRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserListResponse;
import io.headgate.etcd.EtcdAuthProto.AuthUserRevokeRoleRequest;
import io.headgate.etcd.EtcdAuthProto.AuthUserRevokeRoleResponse;
import io.headgate.etcd.EtcdAuthProto.AuthenticateRequest;
import io.headgate.etcd.EtcdAuthProto.AuthenticateResponse;

/** The gRPC method descriptors of etcd's Auth service, for calls through an {@link EtcdConnection}. */
public final class EtcdAuthMethods {
    /** The request header that carries the token from {@link #AUTHENTICATE}. */
    public static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** Enables authentication. */
    public static final MethodDescriptor<AuthEnableRequest, AuthEnableResponse> AUTH_ENABLE =
            method("AuthEnable", AuthEnableRequest.getDefaultInstance(), AuthEnableResponse.getDefaultInstance());

    /** Disables authentication. */
    public static final MethodDescriptor<AuthDisableRequest, AuthDisableResponse> AUTH_DISABLE =
            method("AuthDisable", AuthDisableRequest.getDefaultInstance(), AuthDisableResponse.getDefaultInstance());

    /** Reports whether authentication is enabled. */
    public static final MethodDescriptor<AuthStatusRequest, AuthStatusResponse> AUTH_STATUS =
            method("AuthStatus", AuthStatusRequest.getDefaultInstance(), AuthStatusResponse.getDefaultInstance());

    /** Exchanges a user name and a password for a token. */
    public static final MethodDescriptor<AuthenticateRequest, AuthenticateResponse> AUTHENTICATE =
            method("Authenticate", AuthenticateRequest.getDefaultInstance(), AuthenticateResponse.getDefaultInstance());

    /** Adds a user. */
    public static final MethodDescriptor<AuthUserAddRequest, AuthUserAddResponse> USER_ADD =
            method("UserAdd", AuthUserAddRequest.getDefaultInstance(), AuthUserAddResponse.getDefaultInstance());

    /** Returns a user's roles. */
    public static final MethodDescriptor<AuthUserGetRequest, AuthUserGetResponse> USER_GET =
            method("UserGet", AuthUserGetRequest.getDefaultInstance(), AuthUserGetResponse.getDefaultInstance());

    /** Returns the names of all users. */
    public static final MethodDescriptor<AuthUserListRequest, AuthUserListResponse> USER_LIST =
            method("UserList", AuthUserListRequest.getDefaultInstance(), AuthUserListResponse.getDefaultInstance());

    /** Deletes a user. */
    public static final MethodDescriptor<AuthUserDeleteRequest, AuthUserDeleteResponse> USER_DELETE = method(
            "UserDelete", AuthUserDeleteRequest.getDefaultInstance(), AuthUserDeleteResponse.getDefaultInstance());

    /** Changes a user's password. */
    public static final MethodDescriptor<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>
            USER_CHANGE_PASSWORD = method(
                    "UserChangePassword",
                    AuthUserChangePasswordRequest.getDefaultInstance(),
                    AuthUserChangePasswordResponse.getDefaultInstance());

    /** Grants a role to a user. */
    public static final MethodDescriptor<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse> USER_GRANT_ROLE = method(
            "UserGrantRole",
            AuthUserGrantRoleRequest.getDefaultInstance(),
            AuthUserGrantRoleResponse.getDefaultInstance());

    /** Revokes a role from a user. */
    public static final MethodDescriptor<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse> USER_REVOKE_ROLE =
            method(
                    "UserRevokeRole",
                    AuthUserRevokeRoleRequest.getDefaultInstance(),
                    AuthUserRevokeRoleResponse.getDefaultInstance());

    /** Adds a role. */
    public static final MethodDescriptor<AuthRoleAddRequest, AuthRoleAddResponse> ROLE_ADD =
            method("RoleAdd", AuthRoleAddRequest.getDefaultInstance(), AuthRoleAddResponse.getDefaultInstance());

    /** Returns a role's permissions. */
    public static final MethodDescriptor<AuthRoleGetRequest, AuthRoleGetResponse> ROLE_GET =
            method("RoleGet", AuthRoleGetRequest.getDefaultInstance(), AuthRoleGetResponse.getDefaultInstance());

    /** Returns the names of all roles. */
    public static final MethodDescriptor<AuthRoleListRequest, AuthRoleListResponse> ROLE_LIST =
            method("RoleList", AuthRoleListRequest.getDefaultInstance(), AuthRoleListResponse.getDefaultInstance());

    /** Deletes a role. */
    public static final MethodDescriptor<AuthRoleDeleteRequest, AuthRoleDeleteResponse> ROLE_DELETE = method(
            "RoleDelete", AuthRoleDeleteRequest.getDefaultInstance(), AuthRoleDeleteResponse.getDefaultInstance());

    /** Grants a role a permission on a key range. */
    public static final MethodDescriptor<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>
            ROLE_GRANT_PERMISSION = method(
                    "RoleGrantPermission",
                    AuthRoleGrantPermissionRequest.getDefaultInstance(),
                    AuthRoleGrantPermissionResponse.getDefaultInstance());

    /** Revokes a permission from a role. */
    public static final MethodDescriptor<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>
            ROLE_REVOKE_PERMISSION = method(
                    "RoleRevokePermission",
                    AuthRoleRevokePermissionRequest.getDefaultInstance(),
                    AuthRoleRevokePermissionResponse.getDefaultInstance());

    private EtcdAuthMethods() {}

    private static <Q extends Message, R extends Message> MethodDescriptor<Q, R> method(
            String name, Q request, R response) {
        return GrpcServiceBuilder.describe(
                EtcdAuthProto.getDescriptor().findServiceByName("Auth"), name, request, response);
    }
}
