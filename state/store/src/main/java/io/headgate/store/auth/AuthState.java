package io.headgate.store.auth;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** All users and roles of a store, and whether authentication is enabled. Immutable and thread-safe. */
public final class AuthState {
    /** The name of the user that must exist while authentication is enabled, and of the role that allows everything. */
    public static final String ROOT = "root";

    /** Bytes of a name in UTF-8. A user's name is part of its tokens, which are sent in a request header. */
    public static final int MAX_NAME_BYTES = 512;

    /** Encoded bytes of one user or role, which is one record of a backup. */
    public static final int MAX_RECORD_BYTES = 1 << 20;

    /** Encoded bytes of all users and roles, which every member keeps in its heap. */
    public static final int MAX_BYTES = 8 << 20;

    /** The state of a store that has never had a user or a role. As in etcd, its revision is 1. */
    public static final AuthState INITIAL = of(/* isEnabled= */ false, /* revision= */ 1, List.of(), List.of());

    /** Stands in for an enabled state that cannot be read from the disk. It has no users, so it denies every client. */
    public static final AuthState UNREADABLE = new AuthState(
            /* isEnabled= */ true,
            /* revision= */ 1,
            AuthSecret.NONE,
            new TreeMap<>(),
            new TreeMap<>(),
            /* bytes= */ 0);

    private final boolean isEnabled;
    private final long revision;
    private final AuthSecret tokenKey;
    private final NavigableMap<String, AuthUser> users;
    private final NavigableMap<String, AuthRole> roles;
    private final long bytes;

    /** The rights of the users that have made a request, computed on first use. */
    private final Map<String, AccessRights> rights = new ConcurrentHashMap<>();

    /** Takes ownership of the maps. */
    AuthState(
            boolean isEnabled,
            long revision,
            AuthSecret tokenKey,
            NavigableMap<String, AuthUser> users,
            NavigableMap<String, AuthRole> roles,
            long bytes) {
        this.isEnabled = isEnabled;
        this.revision = revision;
        this.tokenKey = tokenKey;
        this.users = Collections.unmodifiableNavigableMap(users);
        this.roles = Collections.unmodifiableNavigableMap(roles);
        this.bytes = bytes;
    }

    /**
     * Returns a state with these users and roles, and without a token key.
     *
     * @throws IllegalArgumentException if a limit is exceeded, or authentication is enabled without a root user that
     *     has the root role
     */
    public static AuthState of(
            boolean isEnabled, long revision, Collection<AuthUser> users, Collection<AuthRole> roles) {
        var usersByName = new TreeMap<String, AuthUser>();
        var rolesByName = new TreeMap<String, AuthRole>();
        long bytes = 0;
        for (AuthUser user : users) {
            usersByName.put(user.name(), user);
            bytes += requireFits("user", user.name(), AuthCodec.encode(user).length);
        }
        for (AuthRole role : roles) {
            rolesByName.put(role.name(), role);
            bytes += requireFits("role", role.name(), AuthCodec.encode(role).length);
        }
        if (bytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "users and roles: " + bytes + " bytes (expected: at most " + MAX_BYTES + ")");
        }
        AuthUser root = usersByName.get(ROOT);
        if (isEnabled && (root == null || !root.roles().contains(ROOT))) {
            throw new IllegalArgumentException("authentication is enabled, but there is no user root with role root");
        }
        return new AuthState(isEnabled, revision, AuthSecret.NONE, usersByName, rolesByName, bytes);
    }

    private static int requireFits(String kind, String name, int bytes) {
        if (!isShortEnough(name)) {
            throw new IllegalArgumentException(
                    kind + " " + name + ": the name is too long (expected: at most " + MAX_NAME_BYTES + " bytes)");
        }
        if (bytes > MAX_RECORD_BYTES) {
            throw new IllegalArgumentException(
                    kind + " " + name + ": " + bytes + " bytes (expected: at most " + MAX_RECORD_BYTES + ")");
        }
        return bytes;
    }

    /** Returns whether a name is within {@link #MAX_NAME_BYTES}. */
    public static boolean isShortEnough(String name) {
        return name.length() <= MAX_NAME_BYTES && AuthCodec.utf8(name).length <= MAX_NAME_BYTES;
    }

    public boolean isEnabled() {
        return isEnabled;
    }

    /** Returns etcd's auth revision, which grows with each change of users and roles. */
    public long revision() {
        return revision;
    }

    /** Returns the key that signs tokens, or {@link AuthSecret#NONE}. */
    public AuthSecret tokenKey() {
        return tokenKey;
    }

    /** Returns the users by name. */
    public NavigableMap<String, AuthUser> users() {
        return users;
    }

    /** Returns the roles by name. */
    public NavigableMap<String, AuthRole> roles() {
        return roles;
    }

    long bytes() {
        return bytes;
    }

    /** Returns this state with another token key. Backups have {@link AuthSecret#NONE}, so that they forge no token. */
    public AuthState withTokenKey(AuthSecret key) {
        return key.equals(tokenKey) ? this : new AuthState(isEnabled, revision, key, users, roles, bytes);
    }

    /** Returns this state with authentication disabled, and the same users and roles. */
    public AuthState disabled() {
        return isEnabled ? new AuthState(false, revision + 1, AuthSecret.NONE, users, roles, bytes) : this;
    }

    /** The result of a change. */
    public sealed interface Outcome {
        /** The state after the change, which is the same object if the change had no effect */
        record Changed(AuthState state) implements Outcome {}

        record Rejected(AuthFailure failure) implements Outcome {}
    }

    /** Applies a change. The caller has checked that the principal is root. */
    public Outcome apply(AuthChange change) {
        return new AuthTransition(this).apply(change);
    }

    /** Returns the rights of a principal. While authentication is disabled, every principal has all rights. */
    public AccessRights rightsOf(AuthPrincipal principal) {
        if (!isEnabled) {
            return AccessRights.UNRESTRICTED;
        }
        return switch (principal) {
            case AuthPrincipal.Trusted _ -> AccessRights.UNRESTRICTED;
            case AuthPrincipal.Anonymous _ -> AccessRights.none(AuthFailure.NO_CREDENTIALS);
            case AuthPrincipal.CertificateHolder(var name) -> {
                AuthUser user = users.get(name);
                yield user == null ? AccessRights.none(AuthFailure.PERMISSION_DENIED) : rightsOf(user);
            }
            case AuthPrincipal.TokenHolder(var name, var passwordRevision) -> {
                AuthUser user = users.get(name);
                yield user == null || user.passwordRevision() != passwordRevision
                        ? AccessRights.none(AuthFailure.INVALID_TOKEN)
                        : rightsOf(user);
            }
        };
    }

    private AccessRights rightsOf(AuthUser user) {
        return rights.computeIfAbsent(
                user.name(),
                _ -> user.roles().contains(ROOT)
                        ? AccessRights.root(user)
                        : new AccessRights(
                                user,
                                /* isRoot= */ false,
                                keys(user, KeyPermission.Type.READ),
                                keys(user, KeyPermission.Type.WRITE),
                                AuthFailure.PERMISSION_DENIED));
    }

    private PermittedKeys keys(AuthUser user, KeyPermission.Type type) {
        return new PermittedKeys(user.roles().stream()
                .map(roles::get)
                .filter(Objects::nonNull)
                .flatMap(role -> role.permissions().stream())
                .filter(each -> each.type() == type || each.type() == KeyPermission.Type.READ_WRITE)
                .toList());
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof AuthState state
                        && isEnabled == state.isEnabled
                        && revision == state.revision
                        && tokenKey.equals(state.tokenKey)
                        && users.equals(state.users)
                        && roles.equals(state.roles));
    }

    /** The same in every process. It omits the token key, which a restored store does not have. */
    @Override
    public int hashCode() {
        int hash = 0;
        for (byte[] record : AuthRecords.of(withTokenKey(AuthSecret.NONE)).values()) {
            hash = 31 * hash + Arrays.hashCode(record);
        }
        return hash;
    }

    @Override
    public String toString() {
        return "AuthState[" + (isEnabled ? "enabled" : "disabled") + ", revision " + revision + ", " + users.size()
                + " users, " + roles.size() + " roles]";
    }
}
