package io.headgate.balance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes the session persistence cookies of one pool, with secret rotation. Cookies are written with the
 * first secret and accepted with any valid one, so a client keeps its endpoint and receives a cookie for the first
 * secret with its next response. Confined to one event loop.
 *
 * <p>Reading costs one {@link StickyCookieCodec#decode} where there is one secret, and one more for each that has to be
 * tried before.
 */
public final class StickyCookies {
    private final List<CookieSecret> secrets;
    private final StickyCookieCodec[] codecs;

    /** By index of the endpoint: what stands for it under the first secret. */
    private final long[] tags;

    /** By tag, under any of the secrets. */
    private final Map<Long, Integer> endpoints = new HashMap<>();

    /**
     * Cookies of one pool.
     *
     * @param secrets the first one signs
     * @param pool the pool's name
     * @param endpointIds by index
     */
    public StickyCookies(List<CookieSecret> secrets, String pool, List<String> endpointIds) {
        this.secrets = secrets;
        codecs = new StickyCookieCodec[secrets.size()];
        tags = new long[endpointIds.size()];
        for (int i = codecs.length - 1; i >= 0; i--) {
            codecs[i] = new StickyCookieCodec(secrets.get(i).bytes(), pool);
            for (int endpoint = 0; endpoint < tags.length; endpoint++) {
                tags[endpoint] = codecs[i].tagOf(endpointIds.get(endpoint));
                endpoints.put(tags[endpoint], endpoint);
            }
        }
    }

    /** Whether these are the cookies under {@code current}: the same list, not one that is equal. */
    @SuppressWarnings("ReferenceEquality") // asked at each request
    public boolean areUnder(List<CookieSecret> current) {
        return secrets == current;
    }

    /**
     * Reads a cookie value as {@link StickyCookieCodec#decode} does.
     *
     * @return a tag, or {@link StickyCookieCodec#INVALID} also where its time is up
     */
    public long read(byte[] bytes, int from, int to, long nowEpochSecond) {
        for (int i = 0; i < codecs.length; i++) {
            if (nowEpochSecond <= secrets.get(i).lastEpochSecond()) {
                long tag = codecs[i].decode(bytes, from, to, nowEpochSecond);
                if (tag != StickyCookieCodec.INVALID) {
                    return tag == StickyCookieCodec.EXPIRED ? StickyCookieCodec.INVALID : tag;
                }
            }
        }
        return StickyCookieCodec.INVALID;
    }

    /** The index of the endpoint that a tag stands for, or -1. */
    public int endpoint(long tag) {
        return endpoints.getOrDefault(tag, -1);
    }

    /**
     * Whether a client that brought this tag would be given the same one for an endpoint, and needs no other cookie.
     */
    public boolean isNewest(long tag, int endpoint) {
        return tags[endpoint] == tag;
    }

    /** Writes a cookie value as {@link StickyCookieCodec#encode} does, for an endpoint that may be gone. */
    public int write(String endpointId, long expiresEpochSecond, byte[] out, int at) {
        return codecs[0].encode(codecs[0].tagOf(endpointId), expiresEpochSecond, out, at);
    }
}
