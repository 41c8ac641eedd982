package io.headgate.node.anycast;

import io.headgate.base.ErrorText;
import io.headgate.node.anycast.BirdClient.BirdRoute;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks whether announced addresses reach a router. Confined to one thread. */
final class BirdMonitor {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * The result for one address.
     *
     * @param wasAnnounced whether the node announced it at the time
     * @param peers the number of BGP sessions that export it
     * @param problem null unless two consecutive polls found one, since a new route takes a moment to be exported
     */
    record Export(
            boolean wasAnnounced, long peers, @Nullable String problem) {}

    /** The unfiltered results of the last poll. */
    private Map<InetAddress, Export> previous = Map.of();

    /**
     * Queries BIRD. Blocks for at most two seconds.
     *
     * @param announced the addresses that BIRD should export
     */
    Map<InetAddress, Export> poll(Path socket, List<InetAddress> addresses, List<InetAddress> announced) {
        Map<InetAddress, Export> found = new HashMap<>();
        try {
            BirdClient.routes(socket, addresses, TIMEOUT).forEach((address, route) -> {
                boolean isAnnounced = announced.contains(address);
                found.put(address, new Export(isAnnounced, route.peers().size(), problem(route, isAnnounced)));
            });
        } catch (IOException e) {
            String problem = "BIRD cannot be queried at " + socket + ": " + ErrorText.of(e);
            for (InetAddress address : addresses) {
                boolean isAnnounced = announced.contains(address);
                found.put(address, new Export(isAnnounced, 0, isAnnounced ? problem : null));
            }
        }
        Map<InetAddress, Export> earlier = previous;
        previous = Map.copyOf(found);
        found.replaceAll((address, export) -> {
            Export last = earlier.get(address);
            boolean persists = last != null && last.problem() != null && last.wasAnnounced() == export.wasAnnounced();
            return persists ? export : new Export(export.wasAnnounced(), export.peers(), /* problem= */ null);
        });
        return Map.copyOf(found);
    }

    private static @Nullable String problem(BirdRoute route, boolean isAnnounced) {
        if (!isAnnounced) {
            return route.peers().isEmpty()
                    ? null
                    : "BIRD still exports a route to this address. Export only the routes of its rip protocols.";
        }
        if (!route.isImported()) {
            return "BIRD has not imported the route. Check the interface and the import filter of its rip protocol.";
        }
        return route.peers().isEmpty() ? "BIRD exports the route on no established BGP session" : null;
    }
}
