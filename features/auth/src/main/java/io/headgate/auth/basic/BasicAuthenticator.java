package io.headgate.auth.basic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.auth.spi.AuthDecision;
import io.headgate.auth.spi.AuthServices;
import io.headgate.auth.spi.Authenticator;
import io.headgate.configuration.auth.BasicAuthConfig;
import io.headgate.configuration.auth.PasswordHash;
import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.codec.digest.HmacAlgorithms;
import org.apache.commons.codec.digest.HmacUtils;
import org.jspecify.annotations.Nullable;

/** Authenticates requests by HTTP Basic authentication. Thread-safe. */
public final class BasicAuthenticator implements Authenticator {
    /** Covers the wait for a thread and the slowest hash. */
    private static final Duration TIMEOUT = HashingPool.MAX_WAIT.plusSeconds(10);

    private final BasicAuthConfig config;
    private final InstantSource clock;
    private final HashingPool hashing;
    private final AuthDecision required;
    private final AuthDecision invalid;

    /** By the UTF-8 bytes of the name, one per character, as in {@link BasicCredentials}. Never changed. */
    private final Map<String, Account> accounts = new HashMap<>();

    private final List<Account> decoys;
    private final byte[] digestKey = new byte[32];

    /** The checks that are queued or running, by the digest of their credentials. Bounded by the pool's queue. */
    private final Map<String, CompletableFuture<AuthDecision>> inFlight = new ConcurrentHashMap<>();

    private static final class Account {
        final String name;
        final PasswordHash hash;
        /** The last successful check. One per user bounds the cache, and no user can evict another. */
        volatile @Nullable Success success;

        Account(String name, PasswordHash hash) {
            this.name = name;
            this.hash = hash;
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // compared in constant time, and never changed
    private record Success(byte[] passwordDigest, AuthDecision decision) {}

    public BasicAuthenticator(BasicAuthConfig config, AuthServices services) {
        this(config, services.clock(), HashingPool.SHARED);
    }

    BasicAuthenticator(BasicAuthConfig config, InstantSource clock, HashingPool hashing) {
        this.config = config;
        this.clock = clock;
        this.hashing = hashing;
        required = new AuthDecision.Deny(
                challenge(config, AuthDecision.REQUIRED).withDetail("the request has no Basic credentials"),
                /* hasCredentials= */ false);
        invalid = new AuthDecision.Deny(
                challenge(config, AuthDecision.INVALID).withDetail("the user is unknown or the password is wrong"),
                /* hasCredentials= */ true);
        config.users()
                .forEach((name, hash) ->
                        accounts.put(new String(name.getBytes(UTF_8), ISO_8859_1), new Account(name, hash)));
        decoys = List.copyOf(accounts.values());
        new SecureRandom().nextBytes(digestKey);
    }

    private static LocalResponse challenge(BasicAuthConfig config, String reason) {
        String realm = config.realm().replace("\\", "\\\\").replace("\"", "\\\"");
        return LocalResponse.error(401, reason)
                .with("www-authenticate", "Basic realm=\"" + realm + "\", charset=\"UTF-8\"");
    }

    @Override
    public AuthDecision check(FilterContext request) {
        // Several lines are joined by a comma, which is not base64: an endpoint never gets an unverified second one.
        return check(RequestHeaderLookup.value(request.head(), "authorization"), request.clientAddress());
    }

    AuthDecision check(@Nullable String authorization, byte[] clientAddress) {
        if (authorization == null || !BasicCredentials.isBasic(authorization)) {
            return required;
        }
        BasicCredentials credentials = BasicCredentials.parse(authorization);
        if (credentials == null || accounts.isEmpty()) {
            return invalid;
        }
        byte[] digest = digest(credentials.user() + ":" + credentials.password());
        Account account = accounts.get(credentials.user());
        Success success = account == null ? null : account.success;
        if (success != null && MessageDigest.isEqual(digest, success.passwordDigest())) {
            return success.decision();
        }
        return enqueue(credentials, digest, clientAddress);
    }

    private AuthDecision enqueue(BasicCredentials credentials, byte[] digest, byte[] clientAddress) {
        String key = new String(digest, ISO_8859_1);
        var decision = new CompletableFuture<AuthDecision>();
        CompletableFuture<AuthDecision> shared = inFlight.putIfAbsent(key, decision);
        if (shared != null) {
            return new AuthDecision.Pending(shared.minimalCompletionStage(), TIMEOUT);
        }
        Instant deadline = clock.instant().plus(HashingPool.MAX_WAIT);
        boolean isQueued = hashing.offer(clientAddress, () -> {
            AuthDecision result = AuthDecision.UNAVAILABLE;
            try {
                result = clock.instant().isAfter(deadline) ? AuthDecision.OVERLOADED : verify(credentials, digest);
            } finally {
                inFlight.remove(key);
                decision.complete(result);
            }
        });
        if (!isQueued) {
            inFlight.remove(key);
            decision.complete(AuthDecision.OVERLOADED);
            return AuthDecision.OVERLOADED;
        }
        return new AuthDecision.Pending(decision.minimalCompletionStage(), TIMEOUT);
    }

    /**
     * Hashes the password. An unknown name is checked against the hash of a real user, always the same one, so that
     * the response time does not reveal which names exist even if the file mixes fast and slow hashes.
     */
    private AuthDecision verify(BasicCredentials credentials, byte[] digest) {
        int choice = ByteBuffer.wrap(digest(credentials.user())).getInt();
        Account decoy = decoys.get(Math.floorMod(choice, decoys.size()));
        Account account = accounts.get(credentials.user());
        boolean matches = PasswordVerifier.matches((account == null ? decoy : account).hash, credentials.password());
        if (account == null || !matches) {
            return invalid;
        }
        AuthDecision decision = allow(account.name);
        account.success = new Success(digest, decision);
        return decision;
    }

    private AuthDecision allow(String user) {
        HeaderEdits edits = config.keepAuthorization()
                ? HeaderEdits.NONE
                : HeaderEdits.dropping(List.of(), List.of("authorization"));
        String userHeader = config.userHeader();
        if (userHeader != null) {
            edits = edits.set(userHeader, AuthenticatedUser.headerValue(user));
        }
        return new AuthDecision.Allow(new AuthenticatedUser(user, Map.of()), edits, HeaderEdits.NONE);
    }

    private byte[] digest(String text) {
        return new HmacUtils(HmacAlgorithms.HMAC_SHA_256, digestKey).hmac(text.getBytes(ISO_8859_1));
    }

    @Override
    public @Nullable String problem() {
        return accounts.isEmpty() ? config.file() + " has no users. Add one with htpasswd -B." : null;
    }
}
