package io.headgate.store.auth;

/** The verified origin of a request. */
public sealed interface AuthPrincipal {
    AuthPrincipal ANONYMOUS = new Anonymous();
    AuthPrincipal TRUSTED = new Trusted();

    /** A client with a forged or expired token. No user has an empty name. */
    AuthPrincipal INVALID_TOKEN = new TokenHolder("", 0);

    /** A client without credentials. */
    record Anonymous() implements AuthPrincipal {}

    /** A member, or code in a member's process. It has all rights. */
    record Trusted() implements AuthPrincipal {}

    /** A client whose certificate has this common name. */
    record CertificateHolder(String user) implements AuthPrincipal {}

    /** A client that logged in with the password of this {@link AuthUser#passwordRevision}. */
    record TokenHolder(String user, long passwordRevision) implements AuthPrincipal {}
}
