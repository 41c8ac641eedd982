package io.headgate.store.auth;

import static io.headgate.store.auth.AuthState.ROOT;

import io.headgate.store.auth.AuthState.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Applies one {@link AuthChange} to a copy of a state, with etcd's rules and order of checks. Used once. */
final class AuthTransition {
    private final AuthState before;
    private final TreeMap<String, AuthUser> users;
    private final TreeMap<String, AuthRole> roles;
    private long bytes;
    private int largestRecordBytes;

    AuthTransition(AuthState before) {
        this.before = before;
        this.users = new TreeMap<>(before.users());
        this.roles = new TreeMap<>(before.roles());
        this.bytes = before.bytes();
    }

    Outcome apply(AuthChange change) {
        return switch (change) {
            case AuthChange.Enable(var key) -> enable(key);
            case AuthChange.Disable _ -> new Outcome.Changed(before.disabled());
            case AuthChange.OfferTokenKey(var key) ->
                new Outcome.Changed(
                        before.isEnabled() && before.tokenKey().isEmpty() ? before.withTokenKey(key) : before);
            case AuthChange.AddUser(var name, var hash, var noPassword) -> addUser(name, hash, noPassword);
            case AuthChange.DeleteUser(var name) ->
                isProtected(name) ? reject(AuthFailure.INVALID_CHANGE) : withUser(name, this::deleteUser);
            case AuthChange.ChangePassword(var name, var hash) ->
                withUser(name, user -> putUser(name, hash, user.noPassword(), user.roles()));
            case AuthChange.GrantRole(var name, var role) -> withUser(name, user -> grantRole(user, role));
            case AuthChange.RevokeRole(var name, var role) ->
                isProtected(name) && isProtected(role)
                        ? reject(AuthFailure.INVALID_CHANGE)
                        : withUser(name, user -> revokeRole(user, role));
            case AuthChange.AddRole(var name) -> addRole(name);
            case AuthChange.DeleteRole(var name) ->
                isProtected(name) ? reject(AuthFailure.INVALID_CHANGE) : withRole(name, this::deleteRole);
            case AuthChange.GrantPermission(var name, var permission) ->
                permission.key().length == 0 || permission.isEmptyRange()
                        ? reject(AuthFailure.INVALID_CHANGE)
                        : withRole(name, role -> grantPermission(role, permission));
            case AuthChange.RevokePermission(var name, var permission) ->
                withRole(name, role -> revokePermission(role, permission));
        };
    }

    private boolean isProtected(String name) {
        return before.isEnabled() && name.equals(ROOT);
    }

    private Outcome withUser(String name, Function<AuthUser, Outcome> change) {
        AuthUser user = users.get(name);
        return user == null ? reject(AuthFailure.USER_NOT_FOUND) : change.apply(user);
    }

    private Outcome withRole(String name, Function<AuthRole, Outcome> change) {
        AuthRole role = roles.get(name);
        return role == null ? reject(AuthFailure.ROLE_NOT_FOUND) : change.apply(role);
    }

    /** As in etcd, enabling does not advance the revision. */
    private Outcome enable(AuthSecret key) {
        if (before.isEnabled()) {
            return new Outcome.Changed(before);
        }
        AuthUser root = users.get(ROOT);
        if (root == null) {
            return reject(AuthFailure.ROOT_USER_MISSING);
        }
        if (!root.roles().contains(ROOT)) {
            return reject(AuthFailure.ROOT_ROLE_MISSING);
        }
        return new Outcome.Changed(new AuthState(/* isEnabled= */ true, before.revision(), key, users, roles, bytes));
    }

    private Outcome addUser(String name, AuthSecret hash, boolean noPassword) {
        if (name.isEmpty()) {
            return reject(AuthFailure.USER_NAME_EMPTY);
        }
        if (!AuthState.isShortEnough(name)) {
            return reject(AuthFailure.NAME_TOO_LONG);
        }
        return users.containsKey(name) ? reject(AuthFailure.USER_EXISTS) : putUser(name, hash, noPassword, List.of());
    }

    private Outcome putUser(String name, AuthSecret hash, boolean noPassword, List<String> itsRoles) {
        put(new AuthUser(name, noPassword ? AuthSecret.NONE : hash, noPassword, before.revision() + 1, itsRoles));
        return commit();
    }

    private Outcome deleteUser(AuthUser user) {
        bytes -= size(users.remove(user.name()));
        return commit();
    }

    /** The root role can be granted without having been added. */
    private Outcome grantRole(AuthUser user, String role) {
        if (!role.equals(ROOT) && !roles.containsKey(role)) {
            return reject(AuthFailure.ROLE_NOT_FOUND);
        }
        if (user.roles().contains(role)) {
            return new Outcome.Changed(before);
        }
        var granted = new ArrayList<>(user.roles());
        granted.add(role);
        put(user.withRoles(granted));
        return commit();
    }

    private Outcome revokeRole(AuthUser user, String role) {
        if (!user.roles().contains(role)) {
            return reject(AuthFailure.ROLE_NOT_GRANTED);
        }
        put(user.withoutRole(role));
        return commit();
    }

    private Outcome addRole(String name) {
        if (name.isEmpty()) {
            return reject(AuthFailure.ROLE_NAME_EMPTY);
        }
        if (!AuthState.isShortEnough(name)) {
            return reject(AuthFailure.NAME_TOO_LONG);
        }
        if (roles.containsKey(name)) {
            return reject(AuthFailure.ROLE_EXISTS);
        }
        put(new AuthRole(name, List.of()));
        return commit();
    }

    private Outcome deleteRole(AuthRole role) {
        bytes -= size(roles.remove(role.name()));
        for (AuthUser user : before.users().values()) {
            if (user.roles().contains(role.name())) {
                put(user.withoutRole(role.name()));
            }
        }
        return commit();
    }

    private Outcome grantPermission(AuthRole role, KeyPermission permission) {
        var permissions = new ArrayList<>(role.permissions());
        permissions.replaceAll(each -> each.hasRangeOf(permission) ? permission : each);
        if (!permissions.contains(permission)) {
            permissions.add(permission);
        }
        put(new AuthRole(role.name(), permissions));
        return commit();
    }

    private Outcome revokePermission(AuthRole role, KeyPermission permission) {
        var permissions = new ArrayList<>(role.permissions());
        if (!permissions.removeIf(permission::hasRangeOf)) {
            return reject(AuthFailure.PERMISSION_NOT_GRANTED);
        }
        put(new AuthRole(role.name(), permissions));
        return commit();
    }

    private void put(AuthUser user) {
        count(size(users.put(user.name(), user)), size(user));
    }

    private void put(AuthRole role) {
        count(size(roles.put(role.name(), role)), size(role));
    }

    private void count(int oldBytes, int newBytes) {
        bytes += newBytes - oldBytes;
        largestRecordBytes = Math.max(largestRecordBytes, newBytes);
    }

    private static int size(@Nullable AuthUser user) {
        return user == null ? 0 : AuthCodec.encode(user).length;
    }

    private static int size(@Nullable AuthRole role) {
        return role == null ? 0 : AuthCodec.encode(role).length;
    }

    private Outcome commit() {
        if (bytes > AuthState.MAX_BYTES || largestRecordBytes > AuthState.MAX_RECORD_BYTES) {
            return reject(AuthFailure.TOO_LARGE);
        }
        return new Outcome.Changed(
                new AuthState(before.isEnabled(), before.revision() + 1, before.tokenKey(), users, roles, bytes));
    }

    private static Outcome reject(AuthFailure failure) {
        return new Outcome.Rejected(failure);
    }
}
