package io.headgate.store.auth;

/** The reason why a request was denied, or an {@link AuthChange} rejected. */
public enum AuthFailure {
    /** Authentication is enabled, and the request has no credentials. */
    NO_CREDENTIALS,
    /** The token is forged or expired, or its user was deleted or has another password. */
    INVALID_TOKEN,
    PERMISSION_DENIED,
    ROOT_USER_MISSING,
    ROOT_ROLE_MISSING,
    USER_NAME_EMPTY,
    USER_EXISTS,
    USER_NOT_FOUND,
    ROLE_NAME_EMPTY,
    ROLE_EXISTS,
    ROLE_NOT_FOUND,
    ROLE_NOT_GRANTED,
    PERMISSION_NOT_GRANTED,
    /** The change would lock root out, or grants an empty range. */
    INVALID_CHANGE,
    /** The name exceeds {@link AuthState#MAX_NAME_BYTES}. */
    NAME_TOO_LONG,
    /** The change would exceed {@link AuthState#MAX_RECORD_BYTES} or {@link AuthState#MAX_BYTES}. */
    TOO_LARGE
}
