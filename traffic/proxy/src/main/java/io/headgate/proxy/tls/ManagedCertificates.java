package io.headgate.proxy.tls;

import io.headgate.base.AddressText;
import io.headgate.pki.CertifiedKey;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that a node obtains itself, and the responses to its active ACME challenges. All listeners read this
 * one table, which is not part of a snapshot. Thread-safe; an update takes constant time and applies to the next
 * handshake or request.
 *
 * <p>A name is a DNS name, an IP address, or {@code *.} and a DNS name, which covers exactly one more label.
 */
public final class ManagedCertificates {
    /** Bounds the connections that clients can keep waiting by asking for names without certificates. */
    static final int MAX_WAITING_HANDSHAKES = 1024;

    private static final int MAX_NAME_LENGTH = 253;
    /** The last label starts with a letter, which excludes IP addresses. */
    private static final Pattern DNS_NAME = Pattern.compile("([a-z0-9][a-z0-9-]{0,62}\\.)*[a-z][a-z0-9-]{0,62}");

    private final ConcurrentMap<String, ServerCertificate> certificates = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, ServerCertificate> alpnChallenges = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, String> httpChallenges = new ConcurrentHashMap<>();
    private final Semaphore waitingRoom = new Semaphore(MAX_WAITING_HANDSHAKES);

    /** Written by the node, read by the event loops. */
    private volatile @Nullable Function<String, ? extends @Nullable CompletionStage<?>> onDemand;

    /** A certificate, and the name under which it is stored. */
    record Match(String name, ServerCertificate certificate) {}

    /**
     * Adds or replaces the certificate of a name. Open connections are not affected.
     *
     * @param lazy called on an event loop at the first handshake for the name; must not block
     */
    public void put(String name, Supplier<CertifiedKey> lazy) {
        retire(certificates.put(canonical(name), new ServerCertificate(lazy)));
    }

    public void remove(String name) {
        retire(certificates.remove(canonical(name)));
    }

    /** Makes every HTTP listener answer an HTTP-01 challenge (RFC 8555, section 8.3). */
    public void putHttpChallenge(String token, String keyAuthorization) {
        httpChallenges.put(token, keyAuthorization);
    }

    public void removeHttpChallenge(String token) {
        httpChallenges.remove(token);
    }

    /** Makes every HTTPS listener answer a TLS-ALPN-01 challenge (RFC 8737) for that SNI name. */
    public void putAlpnChallenge(String name, CertifiedKey certificate) {
        retire(alpnChallenges.put(canonical(name), new ServerCertificate(() -> certificate)));
    }

    public void removeAlpnChallenge(String name) {
        retire(alpnChallenges.remove(canonical(name)));
    }

    /**
     * Sets the function that is called for a valid DNS name in SNI whose host has an issuer but no certificate. It runs
     * on an event loop and must not block. It returns null to decline; otherwise the handshake looks for the
     * certificate again when the stage completes in any way, or after a bounded wait.
     */
    public void onDemand(@Nullable Function<String, ? extends @Nullable CompletionStage<?>> request) {
        onDemand = request;
    }

    public boolean hasHttpChallenges() {
        return !httpChallenges.isEmpty();
    }

    /** Returns the response to an active HTTP-01 challenge, or null. */
    public @Nullable String keyAuthorization(String token) {
        return httpChallenges.get(token);
    }

    /** Returns the certificate of a canonical name, else that of its wildcard, else null. */
    @Nullable
    Match find(String name) {
        ServerCertificate exact = certificates.get(name);
        if (exact != null) {
            return new Match(name, exact);
        }
        String wildcard = wildcardOf(name);
        ServerCertificate covering = certificates.get(wildcard);
        return covering == null ? null : new Match(wildcard, covering);
    }

    @Nullable
    ServerCertificate alpnChallenge(String name) {
        return alpnChallenges.get(name);
    }

    /** Requests a certificate for a canonical name. Returns null if there will be none. */
    @Nullable
    CompletionStage<?> request(String name) {
        var request = onDemand;
        boolean isValid =
                name.length() <= MAX_NAME_LENGTH && DNS_NAME.matcher(name).matches();
        return request != null && isValid ? request.apply(name) : null;
    }

    /** Has a permit for each handshake that may wait for a {@link #request}. */
    Semaphore waitingRoom() {
        return waitingRoom;
    }

    /** Returns the name in lower case, without a trailing dot and without the brackets of an IPv6 address. */
    static String canonical(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (lower.indexOf(':') >= 0) {
            return AddressText.canonical(lower.replace("[", "").replace("]", ""));
        }
        return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
    }

    /** Returns the wildcard that covers {@code name}, or the name itself if none can. */
    static String wildcardOf(String name) {
        int dot = name.indexOf('.');
        return dot > 0 ? "*" + name.substring(dot) : name;
    }

    private static void retire(@Nullable ServerCertificate replaced) {
        if (replaced != null) {
            replaced.retire();
        }
    }
}
