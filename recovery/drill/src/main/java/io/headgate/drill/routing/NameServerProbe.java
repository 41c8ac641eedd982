package io.headgate.drill.routing;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.drill.report.RoutingCheck;
import io.headgate.drill.report.RoutingCheck.Status;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.resolve.LookupResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Queries one name server, and combines its answers with its node's report. Thread-safe; blocks.
 *
 * @param addresses those that can be queried from this machine
 * @param withoutAddress the reason to give if there are none
 */
record NameServerProbe(String server, Origin origin, List<InetSocketAddress> addresses, String withoutAddress) {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int ATTEMPTS = 3;

    /** The source from which the server is known. */
    enum Origin {
        /** A node whose report shows the change. */
        REPORT,
        /** A node that no longer reports. */
        REGISTRY,
        /** A secondary, or any other entry of the plan's {@code name-servers}, which may be a caching resolver. */
        PLAN
    }

    RoutingCheck check(List<ExpectedAnswer> expected) {
        List<String> unanswered = new ArrayList<>(addresses.isEmpty() ? List.of(withoutAddress) : List.of());
        for (InetSocketAddress address : addresses) {
            try {
                Optional<String> problem = problem(address, expected);
                if (problem.isPresent()) {
                    return new RoutingCheck(server, Status.STALE, problem.get());
                }
            } catch (IOException e) {
                unanswered.add(ErrorText.of(e));
            }
        }
        if (!unanswered.isEmpty()) {
            String notQueried = "could not be queried (" + String.join("; ", unanswered) + ")";
            return switch (origin) {
                case REPORT -> new RoutingCheck(server, Status.REPORTED, notQueried + ", but reports the change");
                case REGISTRY -> new RoutingCheck(server, Status.UNKNOWN, "is lost and " + notQueried);
                case PLAN -> new RoutingCheck(server, Status.UNKNOWN, notQueried);
            };
        }
        return origin == Origin.REGISTRY && !expected.stream().allMatch(ExpectedAnswer::isConclusive)
                ? new RoutingCheck(
                        server, Status.UNKNOWN, "is cut off from the store, and may give other clients the old answer")
                : new RoutingCheck(server, Status.CURRENT, "returns the expected answers");
    }

    private static Optional<String> problem(InetSocketAddress address, List<ExpectedAnswer> expected)
            throws IOException {
        for (ExpectedAnswer host : expected) {
            for (int i = 0; i < host.queries(); i++) {
                Optional<String> problem = host.problem(query(address, host.name()));
                if (problem.isPresent()) {
                    return problem;
                }
            }
        }
        return Optional.empty();
    }

    private static List<InetAddress> query(InetSocketAddress address, String name) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            LookupResult result = HostNameResolver.query(address, name, TIMEOUT);
            if (result.problem() == null || !result.addresses().isEmpty()) {
                return result.addresses();
            }
        }
        throw new IOException("no answer for " + name + " from " + AddressText.of(address));
    }
}
