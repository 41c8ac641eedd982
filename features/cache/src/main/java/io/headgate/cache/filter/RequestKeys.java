package io.headgate.cache.filter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.policy.IgnoredQuery;
import io.headgate.cache.policy.VaryValues;
import io.headgate.cache.purge.CacheUrl;
import io.headgate.configuration.filter.cache.CachePolicy;
import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.RequestOrigin;
import io.headgate.proxy.template.Template;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the keys of a route's requests from all that the endpoint learns about the URL. Immutable.
 *
 * <p>The target is not normalised. A CGI application gets the client's spelling, and may redirect {@code //a} to {@code
 * /a}: under one key, that redirect would loop. Each part ends with a NUL, which no part can contain.
 */
final class RequestKeys {
    private static final char END = '\0';

    private final byte[] scope;
    private final IgnoredQuery ignoredQuery;
    private final @Nullable Template extra;

    /** @param scope the digest of the route's configuration */
    RequestKeys(long scope, CachePolicy policy) {
        this.scope = ByteSink.ascii(HexFormat.of().toHexDigits(scope));
        ignoredQuery = new IgnoredQuery(policy.ignoreQuery());
        extra = policy.key();
    }

    /** Returns the key that all variants share, or null if the route's {@code key} has no value for the request. */
    @Nullable
    CacheKey primary(FilterContext request, ByteSink out) {
        String added = extra == null ? "" : extra.expand(request);
        if (added == null) {
            return null;
        }
        RequestHead head = request.head();
        out.clear();
        out.put(scope);
        out.put(Objects.requireNonNull(request.poolName()));
        out.put(END);
        putOrigin(out, request);
        ignoredQuery.appendTarget(out, head.bytes(), head.targetStart(), head.targetEnd());
        out.put(END);
        if (request.isRedirected()) {
            putTarget(out, request.originalTarget());
        }
        out.put(END);
        out.putDecimal(added.length());
        out.put(END);
        out.put(added);
        request.putRewrite(out);
        return new CacheKey(out.bytes(), out.length());
    }

    /** Returns whether a key was built for this route, with its present settings. */
    boolean isOwn(CacheKey key) {
        byte[] bytes = key.bytes();
        return bytes.length >= scope.length && Arrays.equals(bytes, 0, scope.length, scope, 0, scope.length);
    }

    private static void putOrigin(ByteSink out, FilterContext request) {
        RequestHead head = request.head();
        RequestOrigin origin = request.origin();
        out.put(origin.isSecure() ? 's' : '-');
        out.putDecimal(request.listenerAddress().getPort());
        out.put(END);
        out.put(head.bytes(), head.authorityStart(), head.authorityEnd());
        out.put(END);
        if (origin.isPeerTrusted()) {
            // The endpoint gets these, and the proxy in front may have passed them on from its client.
            out.put(Objects.requireNonNullElse(origin.host(), ""));
            for (int i = 0; i < head.headerCount(); i++) {
                int id = head.headerId(i);
                if (id == HeaderId.X_FORWARDED_HOST
                        || id == HeaderId.X_FORWARDED_PROTO
                        || id == HeaderId.X_FORWARDED_PORT) {
                    out.put('\n');
                    out.put(head.bytes(), head.nameStart(i), head.valueEnd(i));
                }
            }
        }
        out.put(END);
    }

    private void putTarget(ByteSink out, String target) {
        ignoredQuery.appendTarget(out, target.getBytes(ISO_8859_1), 0, target.length());
    }

    static CacheKey variant(CacheKey primary, List<String> vary, RequestHead head, HeaderEdits edits, ByteSink out) {
        out.clear();
        out.put(primary.bytes());
        out.put('\n');
        VaryValues.append(out, vary, head, edits);
        return new CacheKey(out.bytes(), out.length());
    }

    /** Returns the URL by which the response to a request is purged. */
    String url(FilterContext request) {
        return url(authority(request.head()), request.originalTarget());
    }

    String url(String authority, String target) {
        var kept = new ByteSink(target.length());
        putTarget(kept, target);
        return CacheUrl.of(authority, kept.asLatin1());
    }

    static String authority(RequestHead head) {
        int length = head.authorityEnd() - head.authorityStart();
        return length <= 0 ? "" : new String(head.bytes(), head.authorityStart(), length, ISO_8859_1);
    }
}
