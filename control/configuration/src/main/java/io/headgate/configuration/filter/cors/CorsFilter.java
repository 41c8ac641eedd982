package io.headgate.configuration.filter.cors;

import static io.headgate.configuration.filter.cors.CorsPolicy.ANY;
import static java.util.stream.Collectors.toUnmodifiableSet;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Responds to the CORS preflights of one route, and sets the CORS headers of all its other responses. Immutable.
 */
final class CorsFilter implements HttpFilter {
    /** The route's counters. Requests without {@code Origin} are not counted. */
    enum Counter {
        ALLOWED,
        DISALLOWED,
        PREFLIGHT_ALLOWED,
        PREFLIGHT_REJECTED
    }

    private static final String ALLOW_ORIGIN = "access-control-allow-origin";
    private static final String ALLOW_CREDENTIALS = "access-control-allow-credentials";
    private static final String ALLOW_METHODS = "access-control-allow-methods";
    private static final String ALLOW_HEADERS = "access-control-allow-headers";
    private static final String EXPOSE_HEADERS = "access-control-expose-headers";
    private static final String MAX_AGE = "access-control-max-age";
    private static final String REQUEST_METHOD = "access-control-request-method";
    private static final String REQUEST_HEADERS = "access-control-request-headers";

    /** Removes the endpoint's own CORS headers: browsers reject duplicates, and they could widen the policy. */
    private static final HeaderEdits NO_CORS_HEADERS = new HeaderEdits(
            Map.of(),
            List.of(),
            List.of(ALLOW_ORIGIN, ALLOW_CREDENTIALS, ALLOW_METHODS, ALLOW_HEADERS, EXPOSE_HEADERS, MAX_AGE));

    private static final String PREFLIGHT_VARY =
            "Origin, Access-Control-Request-Method, Access-Control-Request-Headers";

    /** Results are built ahead for this many origins. Thousands of routes may each repeat a long list. */
    private static final int MAX_PREBUILT = 16;

    private final CorsPolicy policy;
    private final boolean allowsAnyOrigin;

    /** Whether responses name {@code *} instead of the origin. Browsers do not accept that with credentials. */
    private final boolean sendsWildcard;

    private final Set<String> exactOrigins;
    private final Map<String, FilterResult> prebuiltResults = new HashMap<>();
    private final List<OriginPattern> patterns = new ArrayList<>();
    /** The result for a request without an allowed origin, or for every request with {@link #sendsWildcard}. */
    private final FilterResult otherwise;

    CorsFilter(CorsPolicy policy) {
        this.policy = policy;
        allowsAnyOrigin = policy.origins().contains(ANY);
        sendsWildcard = allowsAnyOrigin && !policy.allowsCredentials();
        exactOrigins = policy.origins().stream()
                .filter(origin -> !OriginPattern.hasWildcard(origin))
                .collect(toUnmodifiableSet());
        if (sendsWildcard) {
            // The same headers on every response need no Vary (Fetch, "CORS protocol and HTTP caches").
            otherwise = new FilterResult.Continue(new FixedHeaders(responseHeaders(ANY)));
        } else {
            otherwise = new FilterResult.Continue(new HeadersByOrigin(NO_CORS_HEADERS));
            for (String origin : policy.origins()) {
                if (OriginPattern.hasWildcard(origin)) {
                    patterns.add(OriginPattern.of(origin));
                } else if (prebuiltResults.size() < MAX_PREBUILT) {
                    prebuiltResults.put(origin, allow(origin));
                }
            }
        }
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        RequestHead head = request.head();
        String origin = head.find(HeaderId.ORIGIN) < 0 ? null : RequestHeaderLookup.value(head, "origin");
        if (origin == null) {
            return otherwise;
        }
        String method = head.method() == RequestMethod.OPTIONS ? RequestHeaderLookup.value(head, REQUEST_METHOD) : null;
        if (method != null) {
            return preflight(request, origin, method, RequestHeaderLookup.value(head, REQUEST_HEADERS));
        }
        if (!allowsOrigin(origin)) {
            request.count(Counter.DISALLOWED);
            return otherwise;
        }
        request.count(Counter.ALLOWED);
        FilterResult prebuilt = sendsWildcard ? otherwise : prebuiltResults.get(origin);
        return prebuilt == null ? allow(origin) : prebuilt;
    }

    @Override
    public boolean respondsToPreflights() {
        return true;
    }

    private boolean allowsOrigin(String origin) {
        return allowsAnyOrigin
                || exactOrigins.contains(origin)
                || patterns.stream().anyMatch(pattern -> pattern.matches(origin));
    }

    private FilterResult allow(String origin) {
        return new FilterResult.Continue(new HeadersByOrigin(responseHeaders(origin)));
    }

    private HeaderEdits originHeaders(String origin) {
        HeaderEdits edits = NO_CORS_HEADERS.add(ALLOW_ORIGIN, sendsWildcard ? ANY : origin);
        return policy.allowsCredentials() ? edits.add(ALLOW_CREDENTIALS, "true") : edits;
    }

    private HeaderEdits responseHeaders(String origin) {
        // With credentials, browsers take * for the name of a header.
        boolean isUnusable =
                policy.allowsCredentials() && policy.exposedHeaders().contains(ANY);
        return addList(originHeaders(origin), EXPOSE_HEADERS, isUnusable ? List.of() : policy.exposedHeaders());
    }

    private static HeaderEdits addList(HeaderEdits edits, String name, List<String> values) {
        return values.isEmpty() ? edits : edits.add(name, String.join(", ", values));
    }

    private FilterResult preflight(FilterContext request, String origin, String method, @Nullable String headerList) {
        List<String> methods = policy.methods().contains(ANY) ? List.of(method) : policy.methods();
        List<String> requested = headerList == null ? List.of() : names(headerList);
        List<String> headers = policy.headers().contains(ANY) ? requested : policy.headers();
        if (!allowsOrigin(origin)) {
            return reject(request, "cors-origin", "the origin " + origin);
        }
        boolean isStrict = !policy.hasLenientPreflights();
        if (isStrict && !methods.contains(method) && !CorsPolicy.SAFELISTED_METHODS.contains(method)) {
            return reject(request, "cors-method", "the method " + method);
        }
        if (isStrict && !policy.headers().contains(ANY) && !headers.containsAll(requested)) {
            return reject(request, "cors-header", "one of the headers " + headerList);
        }
        request.count(Counter.PREFLIGHT_ALLOWED);
        HeaderEdits edits = isStrict ? originHeaders(origin) : responseHeaders(origin);
        edits = addList(addList(edits, ALLOW_METHODS, methods), ALLOW_HEADERS, headers);
        if (policy.maxAge() != null) {
            edits = edits.add(MAX_AGE, Long.toString(policy.maxAge().toSeconds()));
        }
        return respond(LocalResponse.empty(204, LocalResponse.RESPOND), edits);
    }

    private static FilterResult reject(FilterContext request, String reason, String subject) {
        request.count(Counter.PREFLIGHT_REJECTED);
        return respond(
                LocalResponse.error(403, reason).withDetail("the route's cors does not allow " + subject),
                NO_CORS_HEADERS);
    }

    private static FilterResult respond(LocalResponse response, HeaderEdits edits) {
        return new FilterResult.Respond(response, new FixedHeaders(edits.add("vary", PREFLIGHT_VARY)));
    }

    /** Splits a comma-separated list of header names, and converts them to lower case. */
    private static List<String> names(String list) {
        List<String> names = new ArrayList<>();
        for (String name : list.split(",", -1)) {
            if (!name.isBlank()) {
                names.add(name.strip().toLowerCase(Locale.ROOT));
            }
        }
        return names;
    }

    private record FixedHeaders(HeaderEdits edits) implements ExchangeListener {
        @Override
        public void onResponse(ResponseContext response) {
            response.editHeaders(edits);
        }
    }

    /** Edits that depend on the request's origin, so that caches have to keep the responses apart. */
    private record HeadersByOrigin(HeaderEdits edits, HeaderEdits withVary) implements ExchangeListener {
        HeadersByOrigin(HeaderEdits edits) {
            this(edits, edits.add("vary", "Origin"));
        }

        @Override
        public void onResponse(ResponseContext response) {
            List<String> vary = names(String.join(",", response.headers("vary")));
            response.editHeaders(vary.contains("origin") || vary.contains("*") ? edits : withVary);
        }
    }
}
