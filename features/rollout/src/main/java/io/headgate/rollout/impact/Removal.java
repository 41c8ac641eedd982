package io.headgate.rollout.impact;

import java.util.List;

/**
 * A route, host, listener port or DNS name that a change removes.
 *
 * @param subject describes it to an operator
 * @param names the values of {@code --allow-removal} that acknowledge it, from the narrowest to the widest
 * @param trafficKeys the keys of its traffic in {@link NodeFindings}
 */
record Removal(String subject, List<String> names, Measure measure, List<String> trafficKeys) {
    /** The meaning of the values that nodes report for it. */
    enum Measure {
        REQUESTS,
        /** Of a host with several names or listeners, of which only some are removed. */
        REQUESTS_OF_HOST,
        CONNECTIONS,
        SECONDS_SINCE_QUERY,
        /** Nodes do not count its traffic. */
        NONE
    }

    Removal {
        names = names.stream().distinct().toList();
        trafficKeys = List.copyOf(trafficKeys);
    }
}
