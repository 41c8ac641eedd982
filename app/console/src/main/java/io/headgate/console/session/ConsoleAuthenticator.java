package io.headgate.console.session;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.headgate.admin.AdminApi;
import io.headgate.admin.AdminApi.Caller;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.auth.oidc.OidcSignIn;
import io.headgate.auth.spi.AuthServices;
import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.configuration.auth.OidcConfig;
import io.headgate.configuration.auth.ProviderTrust;
import io.headgate.configuration.filter.auth.EmailDomains;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminConfig.RoleRule;
import io.headgate.configuration.model.AdminConfig.SingleSignOn;
import io.headgate.configuration.model.AdminRole;
import io.headgate.console.session.ConsoleSessions.Identity;
import io.headgate.console.session.ConsoleSessions.Secrets;
import io.headgate.proxy.filter.AuthenticatedUser;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Signs users in with an admin token or with OpenID Connect, and finds the user of a request. Thread-safe. */
public final class ConsoleAuthenticator implements AutoCloseable {
    /** A token that can only read may keep a wall display signed in. */
    private static final Duration READER_LIFETIME = Duration.ofDays(30);

    private static final Duration OPERATOR_LIFETIME = Duration.ofHours(12);

    /** No token's name has a colon, so a provider's user cannot pass for a token in the history. */
    private static final String OIDC_PREFIX = "oidc:";

    private static final String COOKIE_PREFIX = "headgate-console-";
    private static final String SIGN_IN = "console sign-in";

    private final ConsoleSessions sessions;
    private final AuthServices services;
    private final AdminApi api;

    /** Guarded by this object's monitor. Null until a user signs in with the configured provider. */
    private @Nullable Provider provider;

    private record Provider(OidcConfig config, OidcSignIn signIn) {}

    public ConsoleAuthenticator(ConsoleSessions sessions, AuthServices services, AdminApi api) {
        this.sessions = sessions;
        this.services = services;
        this.api = api;
    }

    /** Returns the user of a request; empty if it needs a sign-in. Without tokens, every client may read. */
    public Optional<Caller> caller(HttpExchange exchange, AdminConfig config) {
        if (config.tokens().isEmpty()) {
            return Optional.of(anybody(exchange));
        }
        return secrets(exchange)
                .flatMap(secrets -> sessions.find(secrets).stream())
                .filter(identity -> credentials(config).contains(identity.credential()))
                .findFirst()
                .map(identity -> new Caller(identity.name(), identity.role(), address(exchange)));
    }

    /** Another port of the host can set a cookie of the same name, so all of them are tried. */
    private static Stream<Secrets> secrets(HttpExchange exchange) {
        Headers request = exchange.getRequestHeaders();
        String key = String.valueOf(request.getFirst(BrowserGuard.KEY_HEADER));
        return request.getOrDefault("Cookie", List.of()).stream()
                .flatMap(line -> Stream.of(line.split(";", -1)))
                .map(String::strip)
                .filter(cookie -> cookie.startsWith(COOKIE_PREFIX))
                .map(cookie -> new Secrets(cookie.substring(cookie.indexOf('=') + 1), key));
    }

    /**
     * Opens a session for a token, and returns its key.
     *
     * @throws Refused if the token is unknown
     */
    public String signIn(HttpExchange exchange, AdminConfig config, String secret) {
        AdminConfig.Token token = config.owner(secret.strip()).orElseThrow(() -> deny(exchange, "unknown token"));
        return open(
                exchange,
                config,
                new Identity(token.name(), token.role(), credential(token)),
                token.role() == AdminRole.READ ? READER_LIFETIME : OPERATOR_LIFETIME);
    }

    /**
     * Starts a sign-in at the provider.
     *
     * @throws Refused if no provider is configured or it is unavailable
     */
    public OidcSignIn.Started startSingleSignOn(HttpExchange exchange, AdminConfig config) {
        try {
            return provider(singleSignOn(config)).signIn.start(callback(exchange, config));
        } catch (IOException e) {
            throw new Refused(503, ErrorText.of(e), List.of());
        }
    }

    /**
     * Opens a session for the provider's response, and returns its key.
     *
     * @throws Refused if the sign-in has failed, or the user has no role
     */
    public String finishSingleSignOn(HttpExchange exchange, AdminConfig config, String secret, String query) {
        SingleSignOn settings = singleSignOn(config);
        Provider current = provider(settings);
        AuthenticatedUser user;
        try {
            user = current.signIn.finish(callback(exchange, config), secret, query);
        } catch (IOException e) {
            throw deny(exchange, ErrorText.of(e));
        }
        if (user.name().isEmpty()) {
            throw deny(exchange, "the provider sent no claim " + current.config.userClaim() + " to name the user");
        }
        AdminRole role = role(settings.rules(), user)
                .orElseThrow(() -> deny(exchange, user.name() + " has no role in admin.console.oidc.roles"));
        var identity = new Identity(OIDC_PREFIX + user.name(), role, credential(settings));
        return open(exchange, config, identity, current.config.sessionLifetime());
    }

    /** Returns the highest role that a rule gives. Many providers let users enter any address as their email. */
    static Optional<AdminRole> role(List<RoleRule> rules, AuthenticatedUser user) {
        boolean isEmailVerified = user.claim("email_verified").equals(List.of("true"));
        return rules.stream()
                .filter(rule -> isEmailVerified || !rule.claim().equals("email"))
                .filter(rule -> !Collections.disjoint(
                        comparable(rule, rule.values()), comparable(rule, user.claim(rule.claim()))))
                .map(RoleRule::role)
                .max(Comparator.naturalOrder());
    }

    private static Collection<String> comparable(RoleRule rule, Collection<String> values) {
        return rule.claim().equals("email")
                ? values.stream().map(EmailDomains::toLowerCase).toList()
                : values;
    }

    private static SingleSignOn singleSignOn(AdminConfig config) {
        SingleSignOn settings = config.console().oidc();
        if (settings == null) {
            throw new Refused(404, "single sign-on is not configured", List.of("admin.console.oidc"));
        }
        return settings;
    }

    private synchronized Provider provider(SingleSignOn settings) {
        Provider current = provider;
        if (current == null || !current.config.equals(settings.provider())) {
            close();
            var config = (OidcConfig) settings.provider();
            current = new Provider(config, new OidcSignIn(config, services));
            provider = current;
        }
        return current;
    }

    private static URI callback(HttpExchange exchange, AdminConfig config) {
        return BrowserGuard.base(exchange.getRequestHeaders(), config).resolve("callback");
    }

    private String open(HttpExchange exchange, AdminConfig config, Identity identity, Duration lifetime) {
        Secrets secrets = sessions.open(identity, lifetime);
        setCookie(exchange, config, secrets.cookie(), lifetime);
        api.audit(new Caller(identity.name(), identity.role(), address(exchange)), SIGN_IN, "done");
        return secrets.key();
    }

    public void signOut(HttpExchange exchange, AdminConfig config) {
        caller(exchange, config).ifPresent(caller -> api.audit(caller, "console sign-out", "done"));
        secrets(exchange).forEach(sessions::close);
        setCookie(exchange, config, "", Duration.ZERO);
    }

    /**
     * The name depends on the origin, so that consoles on several ports of one host keep their own cookies. Without a
     * path, the cookie applies to the directory of the request, whatever prefix a proxy has added.
     */
    private static void setCookie(HttpExchange exchange, AdminConfig config, String value, Duration lifetime) {
        String origin = BrowserGuard.origin(BrowserGuard.base(exchange.getRequestHeaders(), config));
        exchange.getResponseHeaders()
                .add(
                        "Set-Cookie",
                        COOKIE_PREFIX + AdminConfig.Token.hash(origin).substring(0, 8) + "=" + value + "; Max-Age="
                                + lifetime.toSeconds() + "; HttpOnly; SameSite=Strict"
                                + (origin.startsWith("https:") ? "; Secure" : ""));
    }

    private Refused deny(HttpExchange exchange, String reason) {
        api.auditDenial(anybody(exchange), SIGN_IN, "refused: " + reason);
        return new Refused(401, reason, List.of());
    }

    private static Caller anybody(HttpExchange exchange) {
        return new Caller(AdminApi.ANYBODY, AdminRole.READ, address(exchange));
    }

    private static String address(HttpExchange exchange) {
        return AddressText.of(exchange.getRemoteAddress().getAddress());
    }

    /** Ends the sessions of tokens that are gone or changed, and those of a provider whose settings have changed. */
    public void configure(AdminConfig config) {
        sessions.retain(credentials(config));
    }

    private static Set<String> credentials(AdminConfig config) {
        Set<String> credentials = new HashSet<>();
        config.tokens().forEach(token -> credentials.add(credential(token)));
        SingleSignOn settings = config.console().oidc();
        if (settings != null) {
            credentials.add(credential(settings));
        }
        return credentials;
    }

    private static String credential(AdminConfig.Token token) {
        return String.join(" ", token.name(), token.role().word(), token.sha256());
    }

    private static String credential(SingleSignOn settings) {
        var oidc = (OidcConfig) settings.provider();
        String text = Json.line(List.of(oidc.issuer(), oidc.client().id(), oidc.userClaim(), settings.rules()));
        // Left out at their defaults, so that the sessions of earlier releases stay valid.
        boolean isPlain = oidc.trust().equals(ProviderTrust.DEFAULT) && !oidc.readsAccessToken();
        return AdminConfig.Token.hash(
                isPlain ? text : text + Json.line(List.of(oidc.trust(), oidc.readsAccessToken())));
    }

    @Override
    public synchronized void close() {
        if (provider != null) {
            provider.signIn.close();
            provider = null;
        }
    }
}
