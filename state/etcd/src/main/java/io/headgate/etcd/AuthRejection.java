package io.headgate.etcd;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reasons for which a server's authentication rejects a call before executing it.
 *
 * <p>They are recognized by text alone: etcd returns some of them from its Maintenance service with the code {@code
 * UNKNOWN} and the prefix {@code auth:}, and a canceled watch has no code at all.
 */
enum AuthRejection {
    /** The call had neither a token nor a certificate that names a user. */
    NO_USER("etcdserver: user name is empty", "auth: user name is empty"),
    /** The token has expired, was revoked, or predates a change of users or roles. */
    STALE_TOKEN(
            "etcdserver: invalid auth token",
            "auth: invalid auth token",
            "etcdserver: revision of auth store is old",
            "auth: revision in header is old"),
    /** The user lacks a permission, or the certificate names an unknown user. */
    NO_PERMISSION("etcdserver: permission denied", "auth: permission denied", "auth: user not found"),
    /** The user does not exist, has no password, or has a different one. */
    WRONG_PASSWORD("etcdserver: authentication failed", "auth: authentication failed");

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> texts;

    AuthRejection(String... texts) {
        this.texts = List.of(texts);
    }

    /** Classifies an error's description or a watch's cancel reason; null if it is not about authentication. */
    static @Nullable AuthRejection of(@Nullable String description) {
        for (AuthRejection rejection : values()) {
            if (description != null && rejection.texts.stream().anyMatch(description::contains)) {
                return rejection;
            }
        }
        return null;
    }
}
