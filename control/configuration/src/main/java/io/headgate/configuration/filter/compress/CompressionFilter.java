package io.headgate.configuration.filter.compress;

import io.headgate.configuration.filter.compress.CompressionPolicy.Encoding;
import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.message.EncodingNegotiation;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides which responses of one route are compressed, and edits their headers. Immutable. */
final class CompressionFilter implements HttpFilter {
    enum Counter {
        COMPRESSED,
        /** Sent uncompressed because zstd and Brotli were at their memory limit, and gzip was not an option. */
        OVER_LIMIT,
        BYTES_IN,
        BYTES_OUT
    }

    private static final String VARY = "vary";
    private static final String ETAG = "etag";
    private static final String CONTENT_ENCODING = "content-encoding";
    private static final String ACCEPT_ENCODING = "Accept-Encoding";
    private static final String RANGES = "multipart/byteranges";
    private static final String WEAK = "W/";

    private static final HeaderEdits ADD_VARY = HeaderEdits.NONE.add(VARY, ACCEPT_ENCODING);

    /** Removes the headers that describe the uncompressed bytes. */
    private static final HeaderEdits REMOVAL = new HeaderEdits(
            Map.of(),
            List.of(),
            List.of(CONTENT_ENCODING, "accept-ranges", "content-md5", "digest", "content-digest", "repr-digest"));

    private static final Map<ContentCoding, HeaderEdits> ENCODED = Map.of(
            ContentCoding.ZSTD, encoded(ContentCoding.ZSTD),
            ContentCoding.BROTLI, encoded(ContentCoding.BROTLI),
            ContentCoding.GZIP, encoded(ContentCoding.GZIP));

    private final CompressionPolicy policy;
    private final List<Encoding> offered;

    /** Loads the native libraries that the policy needs. */
    CompressionFilter(CompressionPolicy policy) {
        this.policy = policy;
        offered = policy.encodings().stream()
                .filter(encoding -> StreamEncoders.isAvailable(encoding.coding()))
                .toList();
    }

    private static HeaderEdits encoded(ContentCoding coding) {
        return REMOVAL.add(CONTENT_ENCODING, coding.word());
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        RequestHead head = request.head();
        boolean isHead = head.method() == RequestMethod.HEAD;
        String accepted = isHead ? null : RequestHeaderLookup.value(head, "accept-encoding");
        List<Encoding> ranked = accepted == null
                ? List.of()
                : EncodingNegotiation.rank(
                        accepted, offered, encoding -> encoding.coding().word());
        String cachedTags =
                head.find(HeaderId.IF_NONE_MATCH) < 0 ? null : RequestHeaderLookup.value(head, "if-none-match");
        return new FilterResult.Continue(
                new Negotiation(ranked, isHead, cachedTags, request.local(EncoderPool.OF_WORKER), request.counters()));
    }

    /** One request's accepted encodings, the best first, kept until its response arrives. */
    private final class Negotiation implements ExchangeListener {
        private final List<Encoding> encodings;
        private final boolean isHead;
        private final @Nullable String cachedTags;
        private final EncoderPool pool;
        private final RouteCounters counters;

        Negotiation(
                List<Encoding> encodings,
                boolean isHead,
                @Nullable String cachedTags,
                EncoderPool pool,
                RouteCounters counters) {
            this.encodings = encodings;
            this.isHead = isHead;
            this.cachedTags = cachedTags;
            this.pool = pool;
            this.counters = counters;
        }

        @Override
        public void onResponse(ResponseContext response) {
            int status = response.status();
            if (status == 304) {
                onNotModified(response);
                return;
            }
            if (status < 200 || status == 204) {
                return;
            }
            // These two are not compressed, but carry the Vary of the full response (RFC 9110, 9.3.2 and 15.3.7).
            boolean isPartial = isHead || status == 206;
            long length = response.bodyLength();
            boolean isTooShort = !isPartial && length >= 0 && length < Math.max(1, policy.minSizeBytes());
            String type = response.contentType();
            // Several ranges hide the type of the full response.
            boolean mayCompress = policy.compresses(type) || (status == 206 && type != null && type.startsWith(RANGES));
            if (isTooShort || !mayCompress || mustPassUnchanged(response)) {
                return;
            }
            addVary(response);
            if (!encodings.isEmpty() && !isPartial) {
                compress(response);
            }
        }

        /** Caches copy the headers of a 304 into the stored response, which may be compressed (RFC 9111, 3.2). */
        private void onNotModified(ResponseContext response) {
            String type = response.contentType();
            if ((type != null && !policy.compresses(type)) || mustPassUnchanged(response)) {
                return;
            }
            addVary(response);
            String tag = strongTag(response);
            if (tag != null && cachedTags != null && cachedTags.contains(WEAK + tag)) {
                response.editHeaders(HeaderEdits.replacing(ETAG, List.of(WEAK + tag)));
            }
        }

        private void compress(ResponseContext response) {
            for (Encoding encoding : encodings) {
                StreamEncoder encoder = pool.acquire(encoding, /* isStreamed= */ !response.isComplete());
                if (encoder != null) {
                    compress(response, encoding, encoder);
                    return;
                }
            }
            counters.add(Counter.OVER_LIMIT, 1);
        }

        private void compress(ResponseContext response, Encoding chosen, StreamEncoder encoder) {
            response.transformBody(new CompressedBody(chosen, encoder, pool, counters));
            response.editHeaders(Objects.requireNonNull(ENCODED.get(chosen.coding())));
            String tag = strongTag(response);
            if (tag != null) {
                response.editHeaders(HeaderEdits.replacing(ETAG, List.of(WEAK + tag)));
            }
            counters.add(Counter.COMPRESSED, 1);
        }
    }

    private static boolean mustPassUnchanged(ResponseContext response) {
        for (String coding : response.headers(CONTENT_ENCODING)) {
            if (!coding.isEmpty() && !coding.equalsIgnoreCase("identity")) {
                return true;
            }
        }
        return hasToken(response.headers("cache-control"), "no-transform");
    }

    private void addVary(ResponseContext response) {
        if (!policy.addsVary()) {
            return;
        }
        List<String> lines = response.headers(VARY);
        if (lines.isEmpty()) {
            response.editHeaders(ADD_VARY);
        } else if (!hasToken(lines, ACCEPT_ENCODING) && !hasToken(lines, "*")) {
            // In one line, because some caches read only one.
            response.editHeaders(
                    HeaderEdits.replacing(VARY, List.of(String.join(", ", lines) + ", " + ACCEPT_ENCODING)));
        }
    }

    private static @Nullable String strongTag(ResponseContext response) {
        List<String> tags = response.headers(ETAG);
        return tags.isEmpty() || tags.getFirst().startsWith(WEAK) ? null : tags.getFirst();
    }

    /** Returns whether the lines of a comma-separated header contain a token, in any case. */
    private static boolean hasToken(List<String> lines, String token) {
        for (String line : lines) {
            for (String item : line.split(",", -1)) {
                if (item.strip().equalsIgnoreCase(token)) {
                    return true;
                }
            }
        }
        return false;
    }
}
