package io.headgate.store.auth;

import java.util.List;

/**
 * A named set of permissions.
 *
 * @param permissions the constructor sorts them by their first key, and keeps the order of those with the same one
 */
public record AuthRole(String name, List<KeyPermission> permissions) {
    public AuthRole {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("role name: empty (expected: at least one character)");
        }
        permissions = permissions.stream().sorted(KeyPermission.BY_KEY).toList();
    }
}
