package io.headgate.fleet.membership;

import io.headgate.gossip.Gossip;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The serving state of a node's peers according to gossip. Immutable and sans-I/O.
 *
 * <p>A node publishes its state and addresses as findings about itself. Their subjects have no slash, unlike those of
 * endpoints, so nodes of earlier releases relay them but do not act on them.
 *
 * @param responding the nodes that respond
 * @param claims those of the responding nodes whose findings have arrived
 * @param dead the nodes that have failed to respond, until they respond again with current findings
 */
public record ServingGossip(Set<String> responding, Map<String, Claim> claims, Set<String> dead) {
    static final ServingGossip NONE = new ServingGossip(Set.of(), Map.of(), Set.of());

    private static final String PREFIX = "node ";
    private static final String STARTED = PREFIX + "started";
    private static final String SERVING = PREFIX + "serving";
    private static final String ADDRESS = PREFIX + "address ";

    /** A node's own statement of its state, and of the site addresses that lead to it. */
    public record Claim(ServingState state, List<String> addresses) {}

    /** Reads the current state of a node's gossip. */
    public static ServingGossip of(Gossip gossip) {
        Map<String, Claim> claims = new TreeMap<>();
        for (String node : gossip.present()) {
            SortedMap<String, Boolean> found = gossip.findings(node, PREFIX);
            Boolean isStarted = found.get(STARTED);
            Boolean isServing = found.get(SERVING);
            if (isStarted != null && isServing != null) {
                ServingState otherwise = isStarted ? ServingState.NOT_SERVING : ServingState.STARTING;
                List<String> addresses = found.entrySet().stream()
                        .filter(finding ->
                                finding.getValue() && finding.getKey().startsWith(ADDRESS))
                        .map(finding -> finding.getKey().substring(ADDRESS.length()))
                        .toList();
                claims.put(node, new Claim(isServing ? ServingState.SERVING : otherwise, addresses));
            }
        }
        return new ServingGossip(gossip.present(), claims, gossip.dead());
    }

    /** Returns the inputs that replace this node's claim, in the order in which peers must receive them. */
    public static List<Gossip.Input.Found> publish(Gossip gossip, String self, Claim claim) {
        SortedMap<String, Boolean> addresses = new TreeMap<>(gossip.findings(self, ADDRESS));
        addresses.replaceAll((_, _) -> false);
        claim.addresses().forEach(address -> addresses.put(ADDRESS + address, true));
        List<Gossip.Input.Found> inputs = new ArrayList<>();
        addresses.forEach((subject, isOwn) -> inputs.add(new Gossip.Input.Found(subject, isOwn)));
        inputs.add(new Gossip.Input.Found(SERVING, claim.state() == ServingState.SERVING));
        inputs.add(new Gossip.Input.Found(STARTED, claim.state() != ServingState.STARTING));
        return inputs;
    }

    static boolean isClaim(String subject) {
        return subject.startsWith(PREFIX);
    }
}
