package io.headgate.auth.jwt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.auth.jwt.TokenVerifier.Result;
import io.headgate.auth.spi.AuthDecision;
import io.headgate.auth.spi.AuthServices;
import io.headgate.auth.spi.Authenticator;
import io.headgate.configuration.auth.JwtConfig;
import io.headgate.configuration.auth.JwtConfig.KeySource;
import io.headgate.configuration.auth.JwtConfig.TokenSource;
import io.headgate.configuration.tls.HttpUrls;
import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import java.text.ParseException;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Authenticates requests by bearer tokens (RFC 6750) that are JSON Web Tokens. Thread-safe. */
public final class JwtAuthenticator implements Authenticator {
    /** Bounds the tokens that are held in memory while the provider's keys are fetched. */
    static final int MAX_WAITING_REQUESTS = 2_048;

    private final JwtConfig config;
    private final InstantSource clock;
    private final TokenLocator locator;
    private final TokenVerifier verifier;
    private final HeaderEdits tokenRemoval;
    private final HeaderEdits responseEdits;
    private final AuthDecision noToken;
    private final AuthDecision.Deny insufficientScope;
    private final Semaphore waiting = new Semaphore(MAX_WAITING_REQUESTS);

    /** Null if the keys come from a file. */
    private final @Nullable ProviderKeys provider;

    /** Null if the keys come from the provider, or if their file has no usable key. */
    private final @Nullable VerificationKeys fileKeys;

    public JwtAuthenticator(JwtConfig config, AuthServices services) {
        this.config = config;
        clock = services.clock();
        locator = new TokenLocator(config.token());
        var issuer = new TokenIssuer(config.issuer(), config.trust());
        verifier = new TokenVerifier(
                issuer, config.audiences(), config.algorithms(), config.clockSkew(), TokenVerifier.MAX_TOKEN_BYTES);
        tokenRemoval = config.keepToken()
                ? HeaderEdits.NONE
                : HeaderEdits.dropping(List.of(config.token().name()), List.of());
        // RFC 6750, section 2.3: shared caches must not keep a response whose URL is the credential.
        responseEdits = config.token().part() == TokenSource.Part.QUERY
                ? HeaderEdits.NONE.add("cache-control", "private")
                : HeaderEdits.NONE;
        noToken = new AuthDecision.Deny(
                challenge(401, AuthDecision.REQUIRED, "")
                        .withDetail("the request has no token in the "
                                + config.token().part().name().toLowerCase(Locale.ROOT) + " "
                                + config.token().name()),
                /* hasCredentials= */ false);
        insufficientScope = new AuthDecision.Deny(
                challenge(403, AuthDecision.FORBIDDEN, ", error=\"insufficient_scope\""), /* hasCredentials= */ true);
        provider = config.keys() instanceof KeySource.Provider(var jwks, var authorities)
                ? new ProviderKeys(
                        config.name(),
                        issuer,
                        jwks,
                        new ProviderClient(authorities, services.outboundProxy()),
                        services)
                : null;
        VerificationKeys keys = fileKeys(config.keys());
        fileKeys = keys == null || keys.isEmpty() ? null : keys;
    }

    private static @Nullable VerificationKeys fileKeys(KeySource source) {
        try {
            return switch (source) {
                case KeySource.Provider _ -> null;
                case KeySource.PemKeys file -> VerificationKeys.of(file.keys());
                case KeySource.JwksFile file -> VerificationKeys.parse(file.json());
                case KeySource.SharedSecret file ->
                    file.secret().isEmpty()
                            ? null
                            : VerificationKeys.of(
                                    List.of(new SecretKeySpec(file.secret().getBytes(ISO_8859_1), "HMAC")));
            };
        } catch (ParseException _) {
            return null;
        }
    }

    @Override
    public AuthDecision check(FilterContext request) {
        return check(request.head(), request.local(VerifiedTokenCache.OF_LOOP));
    }

    AuthDecision check(RequestHead head, VerifiedTokenCache cache) {
        long range = locator.find(head);
        if (range == TokenLocator.ABSENT) {
            return noToken;
        }
        if (range == TokenLocator.AMBIGUOUS) {
            return deny("invalid_request", "the request has more than one token");
        }
        byte[] bytes = head.bytes();
        int from = TokenLocator.from(range);
        int to = TokenLocator.to(range);
        VerificationKeys keys = provider == null ? fileKeys : provider.current();
        AuthDecision cached = keys == null ? null : cache.find(keys, bytes, from, to, clock.millis());
        if (cached != null) {
            return cached;
        }
        String token = new String(bytes, from, to - from, ISO_8859_1);
        if (keys == null) {
            return provider == null ? AuthDecision.UNAVAILABLE : afterRefresh(provider, token, /* tried= */ null);
        }
        Result result = verifier.verify(token, keys, clock.instant());
        if (result instanceof Result.Valid valid) {
            AuthDecision decision = admit(valid);
            if (decision instanceof AuthDecision.Allow allow) {
                cache.add(keys, bytes, from, to, valid, allow);
            }
            return decision;
        }
        return result instanceof Result.UnknownKey && provider != null
                ? afterRefresh(provider, token, keys)
                : decide(result);
    }

    /** @param tried the keys of which none has signed the token */
    private AuthDecision afterRefresh(ProviderKeys source, String token, @Nullable VerificationKeys tried) {
        CompletableFuture<Void> refresh = source.refresh();
        if (refresh.isDone()) {
            return retry(token, source.current(), tried);
        }
        if (!waiting.tryAcquire()) {
            return AuthDecision.OVERLOADED;
        }
        return new AuthDecision.Pending(
                refresh.thenApply(_ -> {
                    waiting.release();
                    return retry(token, source.current(), tried);
                }),
                ProviderKeys.MAX_WAIT);
    }

    private AuthDecision retry(String token, @Nullable VerificationKeys keys, @Nullable VerificationKeys tried) {
        if (keys == null) {
            return AuthDecision.UNAVAILABLE;
        }
        return decide(keys.equals(tried) ? new Result.UnknownKey() : verifier.verify(token, keys, clock.instant()));
    }

    private AuthDecision decide(Result result) {
        return switch (result) {
            case Result.Valid valid -> admit(valid);
            case Result.Invalid(String description, String detail) -> deny("invalid_token", description, detail);
            case Result.UnknownKey _ ->
                deny("invalid_token", "the token is not signed by a known key", unknownKeyDetail());
        };
    }

    private AuthDecision admit(Result.Valid token) {
        AuthenticatedUser user = JwtClaims.trustedUser(token.claims(), config.userClaim(), config.trust());
        if (user == null) {
            return deny("invalid_token", "the email address is not verified");
        }
        return new AuthDecision.Allow(
                user, tokenRemoval.then(JwtClaims.headers(config.headers(), user)), responseEdits, insufficientScope);
    }

    private String unknownKeyDetail() {
        Object source = config.keys() instanceof KeySource.Provider(var jwks, var _)
                ? Objects.requireNonNullElse(jwks, config.issuer())
                : config.keys();
        String problem = problem();
        return "the token is not signed by a key of " + HttpUrls.withoutSecrets(source.toString())
                + (problem == null ? "" : "; " + problem);
    }

    private AuthDecision deny(String error, String description) {
        return deny(error, description, description);
    }

    private AuthDecision deny(String error, String description, String detail) {
        String parameters = ", error=\"" + error + "\", error_description=\"" + description + "\"";
        return new AuthDecision.Deny(
                challenge(401, AuthDecision.INVALID, parameters).withDetail(detail), /* hasCredentials= */ true);
    }

    private LocalResponse challenge(int status, String reason, String parameters) {
        return LocalResponse.error(status, reason)
                .with("www-authenticate", "Bearer realm=\"" + config.name() + "\"" + parameters);
    }

    @Override
    public void start() {
        if (provider != null) {
            provider.start();
        }
    }

    @Override
    public @Nullable String problem() {
        if (provider != null) {
            return provider.problem();
        }
        return fileKeys == null ? config.keys() + " has no usable signing key, so nobody can authenticate" : null;
    }

    @Override
    public void close() {
        if (provider != null) {
            provider.close();
        }
    }
}
