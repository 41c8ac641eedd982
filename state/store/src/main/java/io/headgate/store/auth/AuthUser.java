package io.headgate.store.auth;

import java.util.List;

/**
 * A user of the store.
 *
 * @param passwordHash a bcrypt hash in ASCII, or {@link AuthSecret#NONE}
 * @param noPassword whether the user can only be identified by a client certificate
 * @param passwordRevision the auth revision that added the user or last set its password. A token names it, and is
 *     valid only while it is unchanged. Any number will do for an imported user.
 * @param roles the names of its roles; the constructor sorts them
 */
public record AuthUser(
        String name, AuthSecret passwordHash, boolean noPassword, long passwordRevision, List<String> roles) {
    public AuthUser {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("user name: empty (expected: at least one character)");
        }
        roles = roles.stream().distinct().sorted().toList();
    }

    AuthUser withRoles(List<String> with) {
        return new AuthUser(name, passwordHash, noPassword, passwordRevision, with);
    }

    AuthUser withoutRole(String role) {
        return withRoles(roles.stream().filter(each -> !each.equals(role)).toList());
    }
}
