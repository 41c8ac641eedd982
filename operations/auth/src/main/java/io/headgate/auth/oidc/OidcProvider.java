package io.headgate.auth.oidc;

import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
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
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.headgate.auth.jwt.ProviderClient;
import io.headgate.auth.jwt.ProviderKeys;
import io.headgate.auth.jwt.TokenVerifier;
import io.headgate.auth.jwt.VerificationKeys;
import io.headgate.auth.spi.AuthServices;
import io.headgate.configuration.auth.JwtConfig;
import io.headgate.configuration.auth.OidcConfig;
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
import java.util.concurrent.atomic.AtomicReference;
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
    private final TokenVerifier verifier;

    /** The last failure, until a grant succeeds. */
    private final AtomicReference<@Nullable String> problem = new AtomicReference<>();

    OidcProvider(OidcConfig config, AuthServices services) {
        this.config = config;
        clock = services.clock();
        client = new ProviderClient(config.authorities());
        keys = new ProviderKeys(config.name(), config.issuer(), /* jwks= */ null, client, services);
        verifier = new TokenVerifier(
                config.issuer(), List.of(config.client().id()), JwtConfig.PUBLIC_KEY_ALGORITHMS, config.clockSkew());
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
            report(String.valueOf(e.getMessage()));
            return null;
        }
    }

    /** Fetches the discovery document and the keys, unless that was tried a moment ago. Does not block. */
    CompletableFuture<Void> discover() {
        return keys.refresh();
    }

    /** Redeems the code of a callback for a new session. Blocks. */
    TokenResult login(String code, URI callback, PendingLogin login) {
        Instant now = clock.instant();
        try {
            OIDCTokens tokens =
                    redeem(new AuthorizationCodeGrant(new AuthorizationCode(code), callback, login.verifier()));
            if (tokens == null) {
                return new TokenResult.Rejected("the provider has rejected the authorization code");
            }
            String idToken = tokens.getIDTokenString();
            if (idToken == null) {
                throw new IOException("the token endpoint returned no ID token");
            }
            if (idToken.length() > OidcLimits.SESSION_BYTES) {
                return tooLarge("an ID token has", idToken.length());
            }
            Map<String, Object> claims = verify(idToken);
            if (claims == null || !login.nonce().getValue().equals(claims.get("nonce"))) {
                return new TokenResult.Rejected("the ID token is not valid for this login");
            }
            var empty = new Session(new Identifier(16).getValue(), 0, now, now, idToken, null, null, Map.of());
            return granted(empty, tokens, idToken, now);
        } catch (IOException e) {
            report("cannot complete a login: " + e.getMessage());
            return TokenResult.FAILED;
        }
    }

    /** Redeems the session's refresh token for its next generation. Blocks. */
    TokenResult refresh(Session session) {
        Instant now = clock.instant();
        OIDCTokens tokens = null;
        try {
            tokens = redeem(new RefreshTokenGrant(new RefreshToken(Objects.requireNonNull(session.refreshToken()))));
            if (tokens == null) {
                return new TokenResult.Rejected("the provider has rejected the refresh token");
            }
            String idToken = tokens.getIDTokenString();
            if (idToken == null) {
                return granted(session, tokens, session.idToken(), now);
            }
            if (idToken.length() > OidcLimits.SESSION_BYTES) {
                return tooLarge("an ID token has", idToken.length());
            }
            Map<String, Object> claims = verify(idToken);
            return claims != null && isSameUser(session, claims)
                    ? granted(session, tokens, idToken, now)
                    : new TokenResult.Rejected("the ID token is not valid for this session");
        } catch (IOException e) {
            report("cannot refresh a session: " + e.getMessage());
            // If only the keys or the user's claims are unavailable, the previous refresh token has been used up.
            return tokens == null
                    ? TokenResult.FAILED
                    : new TokenResult.Granted(session.withRefreshToken(refreshToken(session, tokens)));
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
            int status = send(request.toHTTPRequest()).status();
            if (status / 100 != 2) {
                throw new IOException(url + " returned status " + status);
            }
            return true;
        } catch (IOException e) {
            report("cannot revoke a refresh token: " + e.getMessage());
            return false;
        }
    }

    /** Returns null if the provider rejects the grant. */
    private @Nullable OIDCTokens redeem(AuthorizationGrant grant) throws IOException {
        ProviderMetadata metadata = awaitMetadata();
        ProviderClient.Response response = send(new TokenRequest.Builder(metadata.token(), credentials(metadata), grant)
                .build()
                .toHTTPRequest());
        int status = response.status();
        String failure = metadata.token() + " returned status " + status;
        try {
            var json = JSONObjectUtils.parse(response.body());
            if (status == 200) {
                return OIDCTokens.parse(json);
            }
            String error = ErrorObject.parse(json).getCode();
            if (error != null && FAILURES.contains(error)) {
                throw new IOException(failure + " and the error " + error);
            }
            if (error != null && (status == 400 || status == 401 || status == 403)) {
                return null;
            }
            throw new IOException(failure);
        } catch (ParseException _) {
            // The parser's message may quote a token.
            throw new IOException(failure + " without a valid token response");
        }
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

    private ProviderClient.Response send(HTTPRequest request) throws IOException {
        String authorization = request.getAuthorization();
        return client.post(
                request.getURI(),
                authorization == null ? Map.of() : Map.of(OidcConfig.AUTHORIZATION, authorization),
                request.getBody());
    }

    /** Returns the claims of an ID token, or null if it is invalid (OpenID Connect Core, section 3.1.3.7). */
    private @Nullable Map<String, Object> verify(String idToken) throws IOException {
        TokenVerifier.Result result = verifyWithCurrentKeys(idToken);
        if (result instanceof TokenVerifier.Result.UnknownKey) {
            keys.refresh().join();
            result = verifyWithCurrentKeys(idToken);
        }
        String fault;
        switch (result) {
            case TokenVerifier.Result.UnknownKey _ ->
                throw new IOException("the key that has signed the ID token is not among the provider's keys");
            case TokenVerifier.Result.Invalid invalid -> fault = invalid.description();
            case TokenVerifier.Result.Valid valid -> {
                fault = fault(valid.claims());
                if (fault == null) {
                    return valid.claims();
                }
            }
        }
        report("an ID token is invalid: " + fault);
        return null;
    }

    private TokenVerifier.Result verifyWithCurrentKeys(String idToken) {
        VerificationKeys current = keys.current();
        return current == null
                ? new TokenVerifier.Result.UnknownKey()
                : verifier.verify(idToken, current, clock.instant());
    }

    private @Nullable String fault(Map<String, Object> claims) {
        if (!(claims.get("sub") instanceof String subject) || subject.isEmpty()) {
            return "it has no subject";
        }
        Object party = claims.get("azp");
        return party == null || party.equals(config.client().id()) ? null : "it was issued to another client";
    }

    private static boolean isSameUser(Session session, Map<String, Object> claims) {
        return Objects.equals(session.claims().get("sub"), claims.get("sub"));
    }

    /** @param requestedAt the time before the request, from which the access token's lifetime counts */
    private TokenResult granted(Session previous, OIDCTokens tokens, String idToken, Instant requestedAt)
            throws IOException {
        var session = new Session(
                previous.id(),
                previous.generation() + 1,
                previous.loggedInAt(),
                requestedAt.plus(usableLifetime(tokens.getAccessToken().getLifetime())),
                idToken,
                refreshToken(previous, tokens),
                config.accessTokenHeader() == null
                        ? null
                        : tokens.getAccessToken().getValue(),
                config.fetchesUserInfo() ? userInfo(previous, tokens) : Map.of());
        int sizeBytes = session.sizeBytes();
        if (sizeBytes > OidcLimits.SESSION_BYTES) {
            return tooLarge("the tokens and claims of a session have", sizeBytes);
        }
        problem.set(null);
        return new TokenResult.Granted(session);
    }

    private TokenResult tooLarge(String subject, int sizeBytes) {
        report(
                subject + " " + sizeBytes + " bytes (expected: at most " + OidcLimits.SESSION_BYTES + ")",
                "Request fewer scopes, or have the provider send fewer claims, such as groups.");
        return new TokenResult.Rejected("the provider's tokens are too large for cookies");
    }

    private static Duration usableLifetime(long expiresInSeconds) {
        long seconds = expiresInSeconds > 0 ? expiresInSeconds : DEFAULT_LIFETIME.toSeconds();
        // The upper bound only keeps the arithmetic from overflowing.
        long millis = Math.min(seconds, Integer.MAX_VALUE) * 1_000;
        return Duration.ofMillis(millis - Math.min(millis / 10, REFRESH_MARGIN.toMillis()));
    }

    private static @Nullable String refreshToken(Session previous, OIDCTokens tokens) {
        RefreshToken next = tokens.getRefreshToken();
        return next == null ? previous.refreshToken() : next.getValue();
    }

    private Map<String, Object> userInfo(Session session, OIDCTokens tokens) throws IOException {
        URI url = awaitMetadata().userInfo();
        if (url == null) {
            throw new IOException("the discovery document has no userinfo_endpoint");
        }
        String authorization = tokens.getAccessToken().toAuthorizationHeader();
        ProviderClient.Response response = client.post(url, Map.of(OidcConfig.AUTHORIZATION, authorization), "");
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

    private void report(String failure) {
        report(failure, "Check the provider, and this client's registration there.");
    }

    private void report(String failure, String advice) {
        problem.set(failure + ". " + advice);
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
