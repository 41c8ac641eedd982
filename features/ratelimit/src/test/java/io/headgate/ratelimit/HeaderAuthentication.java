package io.headgate.ratelimit;

import io.headgate.configuration.filter.auth.AuthRule;
import io.headgate.configuration.filter.spi.FilterPosition;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Authenticates requests on routes with {@link #AUTH} as the user in {@code x-user}, with the claim {@code x-tier}.
 * {@code x-pause} blocks the worker for that many milliseconds, as a garbage collection does.
 */
final class HeaderAuthentication implements FilterProvider {
    /** A rule that needs no authenticator in the configuration. This provider does not evaluate it. */
    static final String AUTH = "auth: { client: [127.0.0.0/8] }";

    @Override
    public FilterPosition position() {
        return FilterPosition.AUTH;
    }

    @Override
    public Factory prepare(Configuration configuration) {
        return (_, route) -> route.filter(AuthRule.class).isPresent() ? HeaderAuthentication::authenticate : null;
    }

    private static FilterResult authenticate(FilterContext request) {
        String user = RequestHeaderLookup.value(request.head(), "x-user");
        if (user == null) {
            return new FilterResult.Respond(LocalResponse.error(401, "auth-required"));
        }
        String pauseMillis = RequestHeaderLookup.value(request.head(), "x-pause");
        while (pauseMillis != null
                && System.nanoTime() - request.nowNanos() < Long.parseLong(pauseMillis) * 1_000_000) {
            LockSupport.parkNanos(1_000_000);
        }
        String tiers = RequestHeaderLookup.value(request.head(), "x-tier");
        request.authenticate(new AuthenticatedUser(
                user, tiers == null ? Map.of() : Map.of("tier", List.of(tiers.split(",", -1)))));
        return FilterResult.CONTINUE;
    }
}
