package io.headgate.auth.oidc;

import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Identifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.util.JSONObjectUtils;
import io.headgate.apiclient.BlockingHttpClient;
import io.headgate.auth.jwt.JwtClaims;
import io.headgate.auth.jwt.ProviderClient;
import io.headgate.auth.jwt.ProviderClient.ResponseTooLargeException;
import io.headgate.auth.jwt.ProviderKeys;
import io.headgate.auth.jwt.TokenIssuer;
import io.headgate.auth.jwt.TokenVerifier;
import io.headgate.auth.spi.AuthServices;
import io.headgate.auth.spi.ProblemThrottle;
import io.headgate.auth.spi.ThrottledEvents;
import io.headgate.base.ErrorText;
import io.headgate.configuration.auth.OidcConfig;
import io.headgate.proxy.filter.AuthenticatedUser;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Redeems and revokes grants at the provider, and verifies the tokens that it returns. Thread-safe. */
final class OidcProvider implements AutoCloseable {
    /** The lifetime of an access token that comes without {@code expires_in}. */
    private static final Duration DEFAULT_LIFETIME = Duration.ofMinutes(5);

    /** A refresh is due up to this long before the expiry, so that endpoints get no token that is about to expire. */
    private static final Duration REFRESH_MARGIN = Duration.ofSeconds(10);

    /** Errors that are not about the grant. Providers disagree on the code for one that has expired or been revoked. */
    private static final Set<String> FAILURES = Set.of(
            "invalid_client",
            "unauthorized_client",
            "unsupported_grant_type",
            "server_error",
            "temporarily_unavailable");

    private final OidcConfig config;
    private final InstantSource clock;
    private final ProviderClient client;
    private final ProviderKeys keys;
    private final ProviderTokenVerifier verifier;
    private final ThrottledEvents events;
    private final ProblemThrottle throttle = new ProblemThrottle();
    private final @Nullable Supplier<SessionReducer> reducer;

    /** The last failure, until a grant succeeds. */
    private final AtomicReference<@Nullable String> problem = new AtomicReference<>();

    /** @param reducer null if sessions are not stored in cookies, and so may have any size */
    OidcProvider(OidcConfig config, AuthServices services, @Nullable Supplier<SessionReducer> reducer) {
        this.config = config;
        this.reducer = reducer;
        clock = services.clock();
        client = new ProviderClient(config.authorities(), services.outboundProxy());
        events = new ThrottledEvents(services);
        var issuer = new TokenIssuer(config.issuer(), config.trust());
        keys = new ProviderKeys(config.name(), issuer, /* jwks= */ null, client, services);
        verifier = new ProviderTokenVerifier(config, issuer, keys, clock);
    }

    void start() {
        keys.start();
    }

    /** Returns null until a usable discovery document has been fetched. Does not block. */
    @Nullable
    ProviderMetadata metadata() {
        Map<String, Object> document = keys.metadata();
        try {
            return document == null ? null : ProviderMetadata.of(document);
        } catch (IOException e) {
            report(ErrorText.of(e));
            return null;
        }
    }

    /** Fetches the discovery document and the keys, unless that was tried a moment ago. Does not block. */
    CompletableFuture<Void> discover() {
        return keys.refresh();
    }

    /**
     * Logs the error that a callback carries, if any. It is no {@link #problem}, because any client can put one into
     * the callback of its own login.
     */
    void logCallbackError(Map<String, List<String>> query) {
        var error =
                new ProviderError(BrowserFlow.single(query, "error"), BrowserFlow.single(query, "error_description"));
        if (!error.code().isEmpty()) {
            log("callback " + error.kind(), "a login came back from the provider with " + error.text());
        }
    }

    /** Redeems the code of a callback for a new session. Blocks. */
    TokenResult login(String code, URI callback, PendingLogin login) {
        Instant now = clock.instant();
        try {
            var grant = new AuthorizationCodeGrant(new AuthorizationCode(code), callback, login.verifier());
            TokenResponse tokens = redeem(grant, "an authorization code", code, ProviderClient.TIMEOUT);
            if (tokens == null) {
                return new TokenResult.Rejected("the provider has rejected the authorization code");
            }
            String idToken = tokens.idToken();
            if (idToken == null) {
                throw new IOException("the token endpoint returned no ID token");
            }
            Map<String, Object> claims = verify(idToken);
            if (claims == null || !login.nonce().getValue().equals(claims.get("nonce"))) {
                return new TokenResult.Rejected("the ID token is not valid for this login");
            }
            var empty = new Session(new Identifier(16).getValue(), 0, now, now, idToken, null, null, Map.of(), null);
            return granted(empty, tokens, idToken, now);
        } catch (ResponseTooLargeException e) {
            return tooLarge("cannot complete a login: " + e.getMessage());
        } catch (IOException e) {
            report("cannot complete a login: " + ErrorText.of(e));
            return TokenResult.FAILED;
        }
    }

    /** Redeems the session's refresh token for its next generation. Blocks. */
    TokenResult refresh(Session session) {
        Instant now = clock.instant();
        String refreshToken = Objects.requireNonNull(session.refreshToken());
        TokenResponse tokens = null;
        try {
            tokens = redeemRefreshToken(refreshToken);
            if (tokens == null) {
                return new TokenResult.Rejected("the provider has rejected the refresh token");
            }
            String idToken = tokens.idToken();
            if (idToken == null) {
                return session.hasIdToken()
                        ? granted(session, tokens, session.idToken(), now)
                        : prolonged(session, tokens, now);
            }
            Map<String, Object> claims = verify(idToken);
            return claims != null && isSameUser(session, claims)
                    ? granted(session, tokens, idToken, now)
                    : new TokenResult.Rejected("the ID token is not valid for this session");
        } catch (ResponseTooLargeException e) {
            return tooLarge("cannot refresh a session: " + e.getMessage());
        } catch (IOException e) {
            report("cannot refresh a session: " + ErrorText.of(e));
            // If only the keys or the user's claims are unavailable, the previous refresh token has been used up.
            return tokens == null
                    ? TokenResult.FAILED
                    : new TokenResult.Granted(session.withRefreshToken(refreshToken(session, tokens)));
        }
    }

    /** Waits longer than requests do, because a late response has the only successor of a rotated token. */
    private @Nullable TokenResponse redeemRefreshToken(String token) throws IOException {
        var isLate = new CompletableFuture<Boolean>();
        var _ = isLate.completeOnTimeout(true, ProviderClient.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(late -> {
                    if (late) {
                        report("cannot refresh a session: the token endpoint has not responded within "
                                + ProviderClient.TIMEOUT.toSeconds() + "s");
                    }
                });
        try {
            return redeem(
                    new RefreshTokenGrant(new RefreshToken(token)),
                    "a refresh token",
                    token,
                    OidcLimits.REFRESH_TIMEOUT);
        } finally {
            isLate.complete(false);
        }
    }

    /** Revokes a refresh token (RFC 7009), and returns whether the provider has confirmed it. Blocks. */
    boolean revoke(String refreshToken) {
        try {
            ProviderMetadata metadata = awaitMetadata();
            URI url = metadata.revocation();
            if (url == null) {
                return false;
            }
            var request = new TokenRevocationRequest(url, credentials(metadata), new RefreshToken(refreshToken));
            int status = send(request.toHTTPRequest(), ProviderClient.TIMEOUT).status();
            if (status / 100 != 2) {
                throw new IOException(url + " returned status " + status);
            }
            return true;
        } catch (IOException e) {
            report("cannot revoke a refresh token: " + ErrorText.of(e));
            return false;
        }
    }

    /**
     * Returns null if the provider rejects the grant.
     *
     * @param kind names the credential in messages
     */
    private @Nullable TokenResponse redeem(AuthorizationGrant grant, String kind, String credential, Duration timeout)
            throws IOException {
        ProviderMetadata metadata = awaitMetadata();
        TokenRequest request = new TokenRequest.Builder(metadata.token(), credentials(metadata), grant).build();
        BlockingHttpClient.Response response = send(request.toHTTPRequest(), timeout);
        int status = response.status();
        String failure = metadata.token() + " returned status " + status;
        Map<String, Object> json;
        try {
            json = JSONObjectUtils.parse(response.body());
        } catch (ParseException _) {
            // The parser's message may quote a token.
            json = Map.of();
        }
        TokenResponse tokens = status == 200 ? TokenResponse.of(json) : null;
        if (tokens != null) {
            return tokens;
        }
        if (!(json.get("error") instanceof String code)) {
            throw new IOException(failure + " without a valid token response");
        }
        var error = new ProviderError(code, json.get("error_description") instanceof String text ? text : "");
        String message = failure + " and "
                + error.without(List.of(credential, config.client().secret())).text();
        if (FAILURES.contains(code) || (status != 400 && status != 401 && status != 403)) {
            throw new IOException(message);
        }
        // Grants expire, and any client can present a wrong code. Other errors usually concern all users.
        if (code.equals("invalid_grant")) {
            log(kind, "the provider has rejected " + kind + ": " + message);
        } else {
            report("the provider has rejected " + kind + ": " + message);
        }
        return null;
    }

    private ProviderMetadata awaitMetadata() throws IOException {
        if (keys.metadata() == null) {
            keys.refresh().join();
        }
        Map<String, Object> document = keys.metadata();
        if (document == null) {
            throw new IOException("the discovery document is unavailable");
        }
        return ProviderMetadata.of(document);
    }

    private ClientAuthentication credentials(ProviderMetadata metadata) {
        var id = new ClientID(config.client().id());
        var secret = new Secret(config.client().secret());
        return metadata.needsSecretInBody() ? new ClientSecretPost(id, secret) : new ClientSecretBasic(id, secret);
    }

    private BlockingHttpClient.Response send(HTTPRequest request, Duration timeout) throws IOException {
        String authorization = request.getAuthorization();
        return client.post(
                request.getURI(),
                authorization == null ? Map.of() : Map.of(OidcConfig.AUTHORIZATION, authorization),
                request.getBody(),
                timeout);
    }

    /** Returns the claims of an ID token, or null if it is invalid. */
    private @Nullable Map<String, Object> verify(String idToken) throws IOException {
        TokenVerifier.Result result = verifier.idToken(idToken);
        if (result.equals(TokenVerifier.FOREIGN_TENANT)) {
            log("tenant", "a user was rejected whose tenant is not in tenants");
        } else if (result instanceof TokenVerifier.Result.Invalid(var description, var _)) {
            report("an ID token is invalid: " + description);
        }
        return result instanceof TokenVerifier.Result.Valid valid ? valid.claims() : null;
    }

    private static boolean isSameUser(Session session, Map<String, Object> claims) {
        return Objects.equals(session.claims().get("sub"), claims.get("sub"));
    }

    /** @param requestedAt the time before the request, from which the access token's lifetime counts */
    private TokenResult granted(Session previous, TokenResponse tokens, String idToken, Instant requestedAt)
            throws IOException {
        Map<String, Object> idClaims = Session.parse(idToken).getPayload().toJSONObject();
        Map<String, Object> accessClaims = config.readsAccessToken()
                ? verifier.accessTokenClaims(tokens.requireAccessToken("access-token-claims"), idClaims)
                : Map.of();
        Map<String, Object> more = ClaimMerger.additions(
                idClaims, accessClaims, config.fetchesUserInfo() ? userInfo(previous, tokens) : Map.of());
        Session session = next(previous, tokens, requestedAt, idToken, more, /* kept= */ null);
        if (JwtClaims.trustedUser(session.claims(), config.userClaim(), config.trust()) == null) {
            log("email", "a user was rejected whose email the provider has not verified");
            return new TokenResult.Rejected("the email address is not verified");
        }
        return checked(reducer == null ? session : reducer.get().reduce(session));
    }

    /** Continues a session that has no ID token after a refresh that brought none, if no claim can have changed. */
    private TokenResult prolonged(Session session, TokenResponse tokens, Instant requestedAt) throws IOException {
        if (config.readsAccessToken()
                || config.fetchesUserInfo()
                || (reducer != null && !reducer.get().isSufficient(session))) {
            return new TokenResult.Rejected("the provider has not sent the user's claims again");
        }
        return checked(next(session, tokens, requestedAt, session.idToken(), session.userInfo(), session.kept()));
    }

    private Session next(
            Session previous,
            TokenResponse tokens,
            Instant requestedAt,
            String idToken,
            Map<String, Object> claims,
            @Nullable Map<String, Object> kept)
            throws IOException {
        return new Session(
                previous.id(),
                previous.generation() + 1,
                previous.loggedInAt(),
                requestedAt.plus(usableLifetime(tokens.lifetimeSeconds())),
                idToken,
                refreshToken(previous, tokens),
                config.accessTokenHeader() == null ? null : tokens.requireAccessToken("access-token-header"),
                claims,
                kept);
    }

    private TokenResult checked(Session session) {
        int sizeBytes = session.sizeBytes();
        if (reducer != null && sizeBytes > OidcLimits.SESSION_BYTES) {
            return tooLarge("the tokens and used claims of a session have " + sizeBytes + " bytes (expected: at most "
                    + OidcLimits.SESSION_BYTES + ")");
        }
        problem.set(null);
        return new TokenResult.Granted(session);
    }

    private TokenResult tooLarge(String failure) {
        report(failure, "Request fewer scopes, or have the provider send fewer claims, such as groups.");
        return new TokenResult.Rejected("the provider's tokens are too large");
    }

    private static Duration usableLifetime(long expiresInSeconds) {
        long seconds = expiresInSeconds > 0 ? expiresInSeconds : DEFAULT_LIFETIME.toSeconds();
        // The upper bound only keeps the arithmetic from overflowing.
        long millis = Math.min(seconds, Integer.MAX_VALUE) * 1_000;
        return Duration.ofMillis(millis - Math.min(millis / 10, REFRESH_MARGIN.toMillis()));
    }

    private static @Nullable String refreshToken(Session previous, TokenResponse tokens) {
        String next = tokens.refreshToken();
        return next == null ? previous.refreshToken() : next;
    }

    private Map<String, Object> userInfo(Session session, TokenResponse tokens) throws IOException {
        URI url = awaitMetadata().userInfo();
        if (url == null) {
            throw new IOException("the discovery document has no userinfo_endpoint");
        }
        String authorization = "Bearer " + AuthenticatedUser.headerValue(tokens.requireAccessToken("userinfo"));
        BlockingHttpClient.Response response = client.post(url, Map.of(OidcConfig.AUTHORIZATION, authorization), "");
        if (response.status() != 200) {
            throw new IOException(url + " returned status " + response.status());
        }
        try {
            Map<String, Object> claims = JSONObjectUtils.parse(response.body());
            if (!isSameUser(session, claims)) {
                throw new IOException(url + " returned the claims of another user");
            }
            return claims;
        } catch (ParseException _) {
            throw new IOException(url + " did not return a JSON object");
        }
    }

    /** Publishes an event, at most one a minute for each subject. */
    void log(String subject, String message) {
        events.publish(config.name(), subject, () -> message);
    }

    private void report(String failure) {
        report(failure, "Check the provider, and this client's registration there.");
    }

    private void report(String failure, String advice) {
        String message = failure + ". " + advice;
        problem.set(message);
        // The next login may replace or clear the problem before the node polls it.
        if (throttle.admits(message, clock.instant())) {
            events.publishNow(config.name(), message);
        }
    }

    /** Returns whether a {@link #problem} is one that this class publishes itself: any but that of the keys. */
    boolean publishes(String reported) {
        return !reported.equals(keys.problem());
    }

    @Nullable
    String problem() {
        String ofKeys = keys.problem();
        return ofKeys == null ? problem.get() : ofKeys;
    }

    @Override
    public void close() {
        keys.close();
    }
}
