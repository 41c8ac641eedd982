package io.headgate.ratelimit;

import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.configuration.model.RateLimitConfig.Missing;
import io.headgate.configuration.model.RateLimitConfig.Plans;
import io.headgate.configuration.network.NetworkReader;
import io.headgate.limit.SecretHash;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.template.Template;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The key of a limit, compiled: it finds the keys of a request, and hashes or describes them. Immutable.
 *
 * <p>A request that repeats a header, cookie or parameter has a key for each combination of their values, because an
 * endpoint may read any of them. These are its <em>variants</em>, numbered from 0.
 */
public final class LimitKey {
    /** The keys of one request. Clients repeat a header or cookie by accident, but not more often than this. */
    public static final int MAX_KEYS = 8;

    /** The result for a request with more than {@link #MAX_KEYS}, or for which a map gives up. */
    public static final FilterResult.Respond TOO_MANY = new FilterResult.Respond(LocalResponse.error(400, "limited")
            .withDetail("the request has more than " + MAX_KEYS + " keys of a limit, or a map of its key has failed"));

    private final List<KeyPart> parts;
    private final LimitKeyExtractor[] extractors;
    private final Missing missing;
    private final CidrSet exempt;

    /** The map that selects the limit's plan, or null. */
    private final @Nullable Template planMap;

    public LimitKey(List<KeyPart> parts, Missing missing, List<CidrBlock> exempt) {
        this(parts, missing, exempt, /* plans= */ null);
    }

    public LimitKey(List<KeyPart> parts, Missing missing, List<CidrBlock> exempt, @Nullable Plans<?> plans) {
        planMap = plans != null && plans.selector() instanceof KeyPart.Mapped mapped ? mapped.value() : null;
        this.parts = List.copyOf(parts);
        extractors = parts.stream().map(LimitKeyExtractor::of).toArray(LimitKeyExtractor[]::new);
        this.missing = missing;
        this.exempt = CidrBlock.networks(exempt);
    }

    /**
     * Begins a hash and adds one key of a request to it. The caller ends it.
     *
     * @return the number of the request's keys, at most {@code MAX_KEYS + 1}; 0 if the limit does not apply to it
     */
    public int hash(LimitRequest request, int variant, LimitKeySink.Hashing sink) {
        if (exempt.contains(request.clientAddress())) {
            return 0;
        }
        sink.hash().begin();
        if (planMap != null && request.valueOf(planMap) == null) {
            // The limit's own rate may be higher than that of the plan that could not be determined.
            return MAX_KEYS + 1;
        }
        int keys = read(request, variant, sink);
        if (keys > 0) {
            return keys;
        }
        sink.hash().begin();
        return missing == Missing.SHARED ? 1 : 0;
    }

    private int read(LimitRequest request, int variant, LimitKeySink sink) {
        int keys = 1;
        for (LimitKeyExtractor part : extractors) {
            int index = variant == 0 ? 0 : variant / keys % part.read(request, LimitKeyExtractor.NO_VALUE, sink);
            keys = Math.min(MAX_KEYS + 1, keys * part.read(request, index, sink));
            if (keys == 0) {
                break;
            }
        }
        return keys;
    }

    /**
     * Writes the key of a request that has these values.
     *
     * @param values one for each part but {@code all}, in their order
     * @return false if one of them is an exempt client. The key is written all the same
     */
    public boolean write(List<String> values, LimitKeySink sink) {
        boolean isLimited = true;
        int next = 0;
        for (KeyPart part : parts) {
            if (!(part instanceof KeyPart.All)) {
                String value = values.get(next++);
                InetAddress client = part instanceof KeyPart.Client ? NetworkReader.address(value) : null;
                isLimited &= client == null || !exempt.contains(client.getAddress());
                LimitKeyExtractor.written(part, value, sink);
            }
        }
        return isLimited;
    }

    /** Returns the hash of a key with a single part that has this value. */
    public long hashOf(String value, SecretHash hash) {
        LimitKeyExtractor.written(parts.getFirst(), value, new LimitKeySink.Hashing(hash.begin()));
        return hash.end();
    }

    /** Describes a key of a request for operators, with possible credentials truncated. */
    public String text(LimitRequest request, int variant) {
        var text = new LimitKeyFormatter();
        return read(request, variant, text) == 0 ? "without a key" : text.toString();
    }

    /** Describes the key with these values, like {@link #text(LimitRequest, int)}. */
    public String text(List<String> values) {
        var text = new LimitKeyFormatter();
        write(values, text);
        return text.toString();
    }
}
