package io.headgate.ratelimit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.PriorityConfig;
import io.headgate.configuration.model.RequestPriority;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.http.HeaderNameAliases;
import io.headgate.http.RequestHead;
import io.headgate.limit.PriorityPolicy;
import io.headgate.proxy.message.CidrSet;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Determines the priority of a request on one route as a rank, where 0 is the most important. Immutable; allocates
 * nothing per request.
 */
final class RequestPrioritizer {
    private static final byte[][] WORDS = Arrays.stream(RequestPriority.values())
            .map(priority -> priority.word().getBytes(ISO_8859_1))
            .toArray(byte[][]::new);

    private final int otherwise;
    /** Empty if requests do not say it. */
    private final byte[] header;

    private final CidrSet believed;

    RequestPrioritizer(PriorityConfig config) {
        otherwise = config.otherwise().rank();
        header = config.header() == null ? new byte[0] : config.header().getBytes(ISO_8859_1);
        believed = CidrBlock.networks(config.from());
    }

    /** For each limit the ranks that its requests may have, as {@link PriorityPolicy#ranks} has them. */
    static Map<String, Integer> byLimit(Configuration configuration) {
        Map<String, Integer> byPool = new HashMap<>();
        Map<String, Integer> byLimit = new HashMap<>();
        for (HostConfig host : configuration.hosts()) {
            for (RouteConfig route : host.routes()) {
                int its = all(route.priority());
                route.pools().forEach(pool -> byPool.merge(pool, its, (one, other) -> one | other));
                route.limits().forEach(limit -> byLimit.merge(limit, its, (one, other) -> one | other));
            }
        }
        for (PoolConfig pool : configuration.pools()) {
            int its = byPool.getOrDefault(pool.name(), 0);
            pool.rateLimits().forEach(limit -> byLimit.merge(limit, its, (one, other) -> one | other));
        }
        return byLimit;
    }

    private static int all(PriorityConfig config) {
        return config.header() == null ? 1 << config.otherwise().rank() : (1 << PriorityPolicy.RANKS) - 1;
    }

    int of(LimitRequest request) {
        return header.length == 0 || !believed.contains(request.clientAddress()) ? otherwise : said(request.head());
    }

    private int said(RequestHead head) {
        for (int i = 0; i < head.headerCount(); i++) {
            if (HeaderNameAliases.isTakenFor(header, head.bytes(), head.nameStart(i), head.nameEnd(i))) {
                for (int rank = 0; rank < WORDS.length; rank++) {
                    if (HeaderNameAliases.isTakenFor(WORDS[rank], head.bytes(), head.valueStart(i), head.valueEnd(i))) {
                        return rank;
                    }
                }
            }
        }
        return otherwise;
    }
}
