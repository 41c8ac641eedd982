package io.headgate.store.auth;

/** A change of the {@link AuthState}, as it is written to the log. It never contains a password. */
public sealed interface AuthChange {
    /** Enables authentication, with a random key that signs tokens. */
    record Enable(AuthSecret tokenKey) implements AuthChange {}

    /** Disables authentication, and discards the key and thereby all tokens. */
    record Disable() implements AuthChange {}

    /** Sets the key if authentication is enabled without one, which it is after a restore or an import. */
    record OfferTokenKey(AuthSecret tokenKey) implements AuthChange {}

    record AddUser(String user, AuthSecret passwordHash, boolean noPassword) implements AuthChange {}

    record DeleteUser(String user) implements AuthChange {}

    record ChangePassword(String user, AuthSecret passwordHash) implements AuthChange {}

    record GrantRole(String user, String role) implements AuthChange {}

    record RevokeRole(String user, String role) implements AuthChange {}

    record AddRole(String role) implements AuthChange {}

    /** Deletes a role, and revokes it from all users. */
    record DeleteRole(String role) implements AuthChange {}

    /** Adds a permission, or replaces the one with the same range. */
    record GrantPermission(String role, KeyPermission permission) implements AuthChange {}

    /** Removes the permission with the same range, whatever its type. */
    record RevokePermission(String role, KeyPermission permission) implements AuthChange {}
}
