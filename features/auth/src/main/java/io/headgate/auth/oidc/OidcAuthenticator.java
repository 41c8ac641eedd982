package io.headgate.auth.oidc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.headgate.auth.jwt.ProviderClient;
import io.headgate.auth.oidc.BrowserFlow.CallbackStep;
import io.headgate.auth.oidc.BrowserFlow.KnownSession;
import io.headgate.auth.spi.AuthDecision;
import io.headgate.auth.spi.AuthServices;
import io.headgate.auth.spi.Authenticator;
import io.headgate.auth.spi.ClaimUses;
import io.headgate.base.ErrorText;
import io.headgate.configuration.auth.OidcConfig;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.RequestPath;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Authenticates browsers by a login with OpenID Connect and the session that follows from it. Thread-safe. */
public final class OidcAuthenticator implements Authenticator {
    /** Covers the calls of one grant: for its tokens, for a new signing key and for the user's claims. */
    private static final Duration TIMEOUT = ProviderClient.TIMEOUT.multipliedBy(3);

    /** The wait for the provider where the request can do without it: in a logout, and in the outage grace. */
    private static final long OPTIONAL_WAIT_MILLIS = 2_000;

    private final InstantSource clock;
    private final byte[] callbackPath;
    private final byte[] logoutPath;
    private final OidcConfig config;
    private final BrowserFlow flow;
    private final OidcProvider provider;
    private final @Nullable SharedRefreshes shared;
    private final SessionRefresher refresher;
    private final BlockingCalls logins;
    private final BlockingCalls logouts;

    /** Written by the thread that applies configurations, read by any. */
    private volatile SessionReducer reducer;

    /** @throws UncheckedIOException if the node's secrets cannot be read */
    public OidcAuthenticator(OidcConfig config, AuthServices services) {
        SessionCipher cipher;
        try {
            cipher = new SessionCipher(config, services.secrets().secrets());
        } catch (IOException e) {
            throw new UncheckedIOException(ErrorText.of(e), e);
        }
        clock = services.clock();
        logins = new BlockingCalls(services.tasks().executor("oidc-login"), OidcLimits.PROVIDER_CALLS);
        logouts = new BlockingCalls(services.tasks().executor("oidc-logout"), OidcLimits.PROVIDER_CALLS);
        callbackPath = config.paths().callback().getBytes(US_ASCII);
        logoutPath = config.paths().logout().getBytes(US_ASCII);
        this.config = config;
        reducer = new SessionReducer(config, ClaimUses.NONE);
        flow = new BrowserFlow(config, cipher, () -> reducer);
        provider = new OidcProvider(config, services, () -> reducer);
        StoreAddress store = services.store();
        shared = store == null
                ? null
                : new SharedRefreshes(
                        store, cipher, clock, provider::refresh, SharedRefreshes.Timeouts.DEFAULT, services.tasks());
        refresher = new SessionRefresher(shared == null ? provider::refresh : shared::refresh, clock, services.tasks());
    }

    @Override
    public AuthDecision check(FilterContext context) {
        BrowserRequest request = BrowserRequest.of(context);
        Instant now = clock.instant();
        KnownSession known = flow.session(request, now);
        if (known == null) {
            return decision(requireLogin(request));
        }
        if (flow.isCurrent(known.session(), now)) {
            return known.allow();
        }
        return decision(known.session().refreshToken() == null ? requireLogin(request) : refresh(request, known, now));
    }

    private CompletableFuture<AuthDecision> refresh(BrowserRequest request, KnownSession known, Instant now) {
        long waitMillis = flow.isInGrace(known.session(), now.plusMillis(OPTIONAL_WAIT_MILLIS))
                ? OPTIONAL_WAIT_MILLIS
                : ProviderClient.TIMEOUT.toMillis();
        // The refresh outlasts the wait, and a later request gets its result.
        CompletableFuture<TokenResult> refresh = refresher
                .refresh(known.session())
                .thenCompose(this::withUsedClaims)
                .completeOnTimeout(TokenResult.FAILED, waitMillis, TimeUnit.MILLISECONDS);
        return refresh.thenCompose(result -> {
            if (result instanceof TokenResult.Granted) {
                refresher.release(known.session());
            }
            AuthDecision decision = flow.afterRefresh(request, known, result, clock.instant());
            return decision == null ? requireLogin(request) : CompletableFuture.completedFuture(decision);
        });
    }

    /** Refreshes once more if the result is a remembered one, which was reduced for an earlier configuration. */
    private CompletableFuture<TokenResult> withUsedClaims(TokenResult result) {
        return result instanceof TokenResult.Granted(var next) && !reducer.isSufficient(next)
                ? refresher.refresh(next).thenApply(later -> SessionRefresher.isDefinite(later) ? later : result)
                : CompletableFuture.completedFuture(result);
    }

    private CompletableFuture<AuthDecision> requireLogin(BrowserRequest request) {
        if (!request.isNavigation()) {
            return CompletableFuture.completedFuture(flow.unauthorized(request));
        }
        return metadata()
                .thenApply(metadata -> metadata == null
                        ? AuthDecision.UNAVAILABLE
                        : flow.redirectToProvider(request, metadata, clock.instant()));
    }

    /** Completes with null if the provider cannot be discovered. */
    private CompletableFuture<@Nullable ProviderMetadata> metadata() {
        ProviderMetadata known = provider.metadata();
        return known == null
                ? provider.discover().thenApply(_ -> provider.metadata())
                : CompletableFuture.completedFuture(known);
    }

    /** Also keeps the cookies from the endpoint, because only this method sees the routes that need no login. */
    @Override
    public @Nullable AuthDecision intercept(FilterContext context) {
        RequestHead head = context.head();
        if (is(context.path(), callbackPath)) {
            return head.method() == RequestMethod.GET ? callback(BrowserRequest.of(context)) : notAllowed("GET");
        }
        if (is(context.path(), logoutPath)) {
            if (head.method() != RequestMethod.GET && head.method() != RequestMethod.POST) {
                return notAllowed("GET, POST");
            }
            return "cross-site".equals(RequestHeaderLookup.value(head, "sec-fetch-site"))
                    ? new AuthDecision.Respond(LocalResponse.error(403, AuthDecision.FORBIDDEN)
                            .withDetail("another site has requested the logout"))
                    : logout(BrowserRequest.of(context));
        }
        if (head.find(HeaderId.COOKIE) >= 0) {
            context.editHeaders(OidcCookies.REMOVAL);
        }
        return null;
    }

    private static boolean is(RequestPath path, byte[] wanted) {
        return Arrays.equals(path.comparedOctets(), path.comparedFrom(), path.comparedTo(), wanted, 0, wanted.length);
    }

    private static AuthDecision notAllowed(String allowed) {
        return new AuthDecision.Respond(
                LocalResponse.error(405, AuthDecision.CALLBACK).with("allow", allowed));
    }

    private AuthDecision callback(BrowserRequest request) {
        return decision(metadata()
                .thenCompose(metadata -> metadata == null
                        ? CompletableFuture.completedFuture(AuthDecision.UNAVAILABLE.response())
                        : completeLogin(request, metadata))
                .thenApply(AuthDecision.Respond::new));
    }

    private CompletableFuture<LocalResponse> completeLogin(BrowserRequest request, ProviderMetadata metadata) {
        return switch (flow.callback(request, metadata, clock.instant())) {
            case CallbackStep.Finish(var response) -> CompletableFuture.completedFuture(response);
            case CallbackStep.Failed(var response, var query) -> {
                provider.logCallbackError(query);
                yield CompletableFuture.completedFuture(response);
            }
            case CallbackStep.Redeem(var code, var stored) ->
                logins.start(
                                () -> provider.login(code, flow.callbackUrl(request), stored.login()),
                                new TokenResult.Overloaded())
                        .thenApply(result -> flow.afterLogin(request, stored, result, clock.instant()));
        };
    }

    private AuthDecision logout(BrowserRequest request) {
        KnownSession known = flow.session(request, clock.instant());
        Session session = known == null ? null : known.session();
        if (session != null) {
            refresher.release(session);
        }
        String refreshToken = session == null ? null : session.refreshToken();
        CompletableFuture<Boolean> revocation = refreshToken == null
                ? CompletableFuture.completedFuture(false)
                : logouts.start(() -> provider.revoke(refreshToken), false)
                        .completeOnTimeout(false, OPTIONAL_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        return decision(revocation.thenApply(
                _ -> new AuthDecision.Respond(flow.logout(request, session, provider.metadata()))));
    }

    private static AuthDecision decision(CompletableFuture<AuthDecision> future) {
        return future.isDone() ? future.join() : new AuthDecision.Pending(future, TIMEOUT);
    }

    @Override
    public void expect(Supplier<ClaimUses> uses) {
        reducer = new SessionReducer(config, uses.get());
    }

    @Override
    public void start() {
        provider.start();
        if (shared != null) {
            shared.start();
        }
    }

    @Override
    public @Nullable String problem() {
        return provider.problem();
    }

    @Override
    public boolean publishes(String problem) {
        return provider.publishes(problem);
    }

    @Override
    public void close() {
        provider.close();
        if (shared != null) {
            shared.close();
        }
    }
}
