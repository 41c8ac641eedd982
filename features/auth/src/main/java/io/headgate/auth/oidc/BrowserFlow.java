package io.headgate.auth.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.LogoutRequest;
import com.nimbusds.openid.connect.sdk.Prompt;
import io.headgate.auth.jwt.JwtClaims;
import io.headgate.auth.jwt.TokenIssuer;
import io.headgate.auth.oidc.OidcCookies.StoredLogin;
import io.headgate.auth.oidc.SessionCipher.Decrypted;
import io.headgate.auth.spi.AuthDecision;
import io.headgate.balance.CookieSecret;
import io.headgate.configuration.auth.OidcConfig;
import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides the response to a browser at each step of a login, a session and a logout. Does no I/O. Thread-safe. */
final class BrowserFlow {
    /** The error codes that are shown to the user. Anything else could be a message from an attacker's link. */
    private static final Pattern ERROR_CODE = Pattern.compile("[a-z_]{1,40}");

    private final OidcConfig config;
    private final TokenIssuer issuer;
    private final Supplier<SessionReducer> reducer;
    private final SessionCipher cipher;
    private final OidcCookies cookies;
    private final GenerationalCache<KnownSession> sessions = new GenerationalCache<>(OidcLimits.CACHE_CHARS);

    /** A decrypted session, with the decision for its requests while it {@link #isCurrent is current}. */
    record KnownSession(Session session, CookieSecret secret, AuthDecision.Allow allow) {}

    /** The next step after a request for the callback path. */
    sealed interface CallbackStep {
        record Redeem(String code, StoredLogin stored) implements CallbackStep {}

        record Finish(LocalResponse response) implements CallbackStep {}

        /** The provider's response to a login of this browser has no code. */
        record Failed(LocalResponse response, Map<String, List<String>> query) implements CallbackStep {}
    }

    BrowserFlow(OidcConfig config, SessionCipher cipher, Supplier<SessionReducer> reducer) {
        this.reducer = reducer;
        issuer = new TokenIssuer(config.issuer(), config.trust());
        this.config = config;
        this.cipher = cipher;
        cookies = new OidcCookies(config.name(), cipher);
    }

    /** Returns the request's session, which may need a refresh; null if it has none, or if its lifetime is over. */
    @Nullable
    KnownSession session(BrowserRequest request, Instant now) {
        String text = cookies.sessionText(request);
        if (text == null) {
            return null;
        }
        String key = OidcCookies.cacheKey(request, text);
        KnownSession known = sessions.get(key);
        if (known == null || !cipher.isAccepted(known.secret(), now)) {
            Decrypted<Session> decrypted = cookies.decryptSession(request, text, now);
            AuthDecision.Allow allow = decrypted == null ? null : allow(decrypted.value(), List.of());
            if (decrypted == null || allow == null) {
                return null;
            }
            known = new KnownSession(decrypted.value(), decrypted.secret(), allow);
            sessions.put(key, known, key.length());
        }
        return remainingLifetime(known.session(), now).isPositive() ? known : null;
    }

    private Duration remainingLifetime(Session session, Instant now) {
        return Duration.between(now, session.loggedInAt().plus(config.sessionLifetime()));
    }

    /** Returns null for a user that was accepted under earlier settings or by an earlier release, and is not now. */
    private AuthDecision.@Nullable Allow allow(Session session, List<String> setCookies) {
        Map<String, Object> claims = session.claims();
        AuthenticatedUser user = JwtClaims.trustedUser(claims, config.userClaim(), config.trust());
        if (user == null || !issuer.acceptsTenant(claims)) {
            return null;
        }
        HeaderEdits request = JwtClaims.headers(config.headers(), user);
        String header = config.accessTokenHeader();
        String token = session.accessToken();
        if (header != null && token != null) {
            String scheme = header.equals(OidcConfig.AUTHORIZATION) ? "Bearer " : "";
            request = request.set(header, scheme + AuthenticatedUser.headerValue(token));
        }
        HeaderEdits response = HeaderEdits.NONE;
        for (String cookie : setCookies) {
            // A shared cache must not hand the cookie to other users, whatever the endpoint allows.
            response = response.set("cache-control", "no-store").add("set-cookie", cookie);
        }
        return new AuthDecision.Allow(user, request, response);
    }

    /** Returns whether a session can be used without a refresh. */
    boolean isCurrent(Session session, Instant now) {
        return !session.needsRefresh(now) && reducer.get().isSufficient(session);
    }

    /** Returns whether a session that needs a refresh is accepted without one while the provider is down. */
    boolean isInGrace(Session session, Instant now) {
        return now.isBefore(session.refreshAt().plus(config.outageGrace()))
                && reducer.get().isSufficient(session);
    }

    /** Returns the decision after a refresh; null if the user has to log in again. */
    @Nullable
    AuthDecision afterRefresh(BrowserRequest request, KnownSession known, TokenResult result, Instant now) {
        return switch (result) {
            case TokenResult.Granted(var next) -> {
                List<String> setCookies = cookies.storeSession(request, next, remainingLifetime(next, now));
                yield isCurrent(next, now) || isInGrace(next, now)
                        ? allow(next, setCookies)
                        : new AuthDecision.Fail(withCookies(AuthDecision.UNAVAILABLE.response(), setCookies));
            }
            // The cookies stay: the browser may have received newer ones since it sent this request.
            case TokenResult.Rejected _ -> null;
            case TokenResult.Failed _ -> isInGrace(known.session(), now) ? known.allow() : AuthDecision.UNAVAILABLE;
            case TokenResult.Overloaded _ -> isInGrace(known.session(), now) ? known.allow() : AuthDecision.OVERLOADED;
        };
    }

    /** Returns the decision for a request without a valid session that cannot follow a redirect. */
    AuthDecision unauthorized(BrowserRequest request) {
        boolean hasCookie = cookies.sessionText(request) != null;
        LocalResponse response = LocalResponse.error(401, hasCookie ? AuthDecision.INVALID : AuthDecision.REQUIRED)
                .withDetail(noSession(request) + ", and the request cannot follow a redirect to the login");
        return new AuthDecision.Deny(withCookies(response, List.of()), hasCookie);
    }

    private String noSession(BrowserRequest request) {
        return cookies.sessionText(request) == null
                ? "there is no session cookie"
                : "the session has ended or is invalid";
    }

    AuthDecision redirectToProvider(BrowserRequest request, ProviderMetadata provider, Instant now) {
        PendingLogin login = PendingLogin.start(request.target(), now);
        URI url = authenticationUrl(config, provider, callbackUrl(request), login);
        LocalResponse redirect = LocalResponse.empty(302, AuthDecision.REQUIRED)
                .with("location", url.toASCIIString())
                .withDetail(noSession(request) + ", so the browser is sent to the login");
        return new AuthDecision.Deny(
                withCookies(redirect, List.of(cookies.storeLogin(request, login))), /* hasCredentials= */ false);
    }

    static URI authenticationUrl(OidcConfig config, ProviderMetadata provider, URI callback, PendingLogin login) {
        String prompt = config.prompt();
        var request = new AuthenticationRequest.Builder(
                        ResponseType.CODE,
                        Scope.parse(config.scopes()),
                        new ClientID(config.client().id()),
                        callback)
                .endpointURI(provider.authorization())
                .state(login.state())
                .nonce(login.nonce())
                .prompt(prompt == null ? null : new Prompt(prompt))
                .codeChallenge(login.verifier(), CodeChallengeMethod.S256);
        config.authorizationParameters().forEach(request::customParameter);
        return request.build().toURI();
    }

    URI callbackUrl(BrowserRequest request) {
        return URI.create(request.url(config.paths().callback()));
    }

    CallbackStep callback(BrowserRequest request, ProviderMetadata provider, Instant now) {
        Map<String, List<String>> query = parameters(request.query());
        StoredLogin stored = cookies.findLogin(request, single(query, "state"), now);
        if (stored == null) {
            // A user who is logged in comes here with the back button, or from a tab that has lost its slot.
            return new CallbackStep.Finish(
                    session(request, now) == null
                            ? rejection(401, "this login has expired, or was not started by this browser", List.of())
                            : redirect(request.url("/"), List.of()));
        }
        String objection = objection(config, provider, query);
        if (objection == null) {
            return new CallbackStep.Redeem(single(query, "code"), stored);
        }
        int status = objection.endsWith(" access_denied") ? 403 : 401;
        return new CallbackStep.Failed(rejection(status, objection, List.of(stored.deletion())), query);
    }

    /** Returns why the provider's response has no code to redeem, or null if it has one. */
    static @Nullable String objection(OidcConfig config, ProviderMetadata provider, Map<String, List<String>> query) {
        if ((provider.sendsIssuer() || query.containsKey("iss"))
                && !new TokenIssuer(config.issuer(), config.trust()).isNamedBy(single(query, "iss"))) {
            return "the response is not from the configured issuer";
        }
        if (query.containsKey("error") || single(query, "code").isBlank()) {
            String error = single(query, "error");
            return "the provider returned " + (ERROR_CODE.matcher(error).matches() ? error : "no code");
        }
        return null;
    }

    static Map<String, List<String>> parameters(String query) {
        try {
            return URLUtils.parseParameters(query);
        } catch (IllegalArgumentException _) {
            return Map.of();
        }
    }

    /** Returns the value of a parameter; empty if it is absent or repeated. */
    static String single(Map<String, List<String>> query, String name) {
        List<String> values = query.getOrDefault(name, List.of());
        return values.size() == 1 && values.getFirst() != null ? values.getFirst() : "";
    }

    /** Never redirects to the provider, so that a login that cannot succeed does not loop. */
    LocalResponse afterLogin(BrowserRequest request, StoredLogin stored, TokenResult result, Instant now) {
        return switch (result) {
            case TokenResult.Granted(var session) -> {
                List<String> setCookies =
                        new ArrayList<>(cookies.storeSession(request, session, remainingLifetime(session, now)));
                setCookies.add(stored.deletion());
                yield redirect(request.url(stored.login().target()), setCookies);
            }
            case TokenResult.Rejected(var description) -> rejection(401, description, List.of(stored.deletion()));
            // The login cookie stays, so that reloading the page is another attempt.
            case TokenResult.Failed _ -> AuthDecision.UNAVAILABLE.response();
            case TokenResult.Overloaded _ -> AuthDecision.OVERLOADED.response();
        };
    }

    /** Returns the response that deletes the cookies, and ends the user's session at the provider if it can. */
    LocalResponse logout(BrowserRequest request, @Nullable Session session, @Nullable ProviderMetadata provider) {
        List<String> deletions = cookies.deleteAll(request);
        String logoutUrl = config.paths().logoutUrl();
        if (logoutUrl != null) {
            return redirect(logoutUrl, deletions);
        }
        String configured = config.paths().afterLogout();
        String after = configured != null && configured.startsWith("/") ? request.url(configured) : configured;
        URI endSession = provider == null ? null : provider.endSession();
        if (endSession != null) {
            String url = endSessionUrl(endSession, session, after);
            return redirect(
                    url.length() > OidcLimits.LOGOUT_URL_CHARS ? endSessionUrl(endSession, null, after) : url,
                    deletions);
        }
        return after == null
                ? page(200, AuthDecision.CALLBACK, "You are logged out.", deletions)
                : redirect(after, deletions);
    }

    /** @param session null to leave out the ID token, so that the provider asks the user to confirm */
    private String endSessionUrl(URI endpoint, @Nullable Session session, @Nullable String after) {
        var logout = new LogoutRequest(
                endpoint,
                session == null || !session.hasIdToken() ? null : session.parsedIdToken(),
                /* logoutHint= */ null,
                clientId(),
                after == null ? null : URI.create(after),
                /* state= */ null,
                /* uiLocales= */ null);
        return logout.toURI().toASCIIString();
    }

    private ClientID clientId() {
        return new ClientID(config.client().id());
    }

    private static LocalResponse redirect(String url, List<String> setCookies) {
        return withCookies(LocalResponse.empty(303, AuthDecision.CALLBACK).with("location", url), setCookies);
    }

    private static LocalResponse rejection(int status, String description, List<String> setCookies) {
        String reason = status == 403 ? AuthDecision.FORBIDDEN : AuthDecision.INVALID;
        return page(status, reason, "Login failed: " + description + ".", setCookies)
                .withDetail("the login has failed: " + description);
    }

    private static LocalResponse page(int status, String reason, String text, List<String> setCookies) {
        return withCookies(
                LocalResponse.empty(status, reason).withBody("text/plain", (text + "\n").getBytes(UTF_8)), setCookies);
    }

    private static LocalResponse withCookies(LocalResponse response, List<String> setCookies) {
        LocalResponse result = response.with("cache-control", "no-store");
        for (String cookie : setCookies) {
            result = result.with("set-cookie", cookie);
        }
        return result;
    }
}
