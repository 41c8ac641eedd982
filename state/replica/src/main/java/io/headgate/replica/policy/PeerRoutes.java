package io.headgate.replica.policy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Chooses the route to each member: direct, or relayed through one other member when the direct link is down.
 *
 * <p>A leader that is connected to a majority stays leader, however many other links are down. A member cut off from it
 * can neither follow it nor, because of leader stickiness, be elected. Other partial partitions can leave a cluster
 * without a leader indefinitely (Ng, Haridi and Carbone, "Omni-Paxos", EuroSys 2023, section 2). Relaying restores
 * connectivity for all higher layers at the cost of one hop, as long as a path of two links exists.
 *
 * <p>Member A <i>hears</i> B if it has received a message directly from B within {@link #silenceNanos}. Every member
 * reports directly to all others which members it hears, and which of those hear it. A message to a member that is not
 * heard is relayed through the lowest-id member that hears the sender and is heard by the target. If none is known, it
 * is relayed through one that hears the target, because most link failures are symmetric. A member that receives a
 * relayed message relays its responses too, because its link to the sender may be down in that direction only.
 *
 * <p>Sans-I/O; confined to the replica's thread.
 */
public final class PeerRoutes {
    private final long self;
    private final long silenceNanos;

    /** The time of the last direct message from each member. */
    private final Map<Long, Long> heardNanos = new TreeMap<>();

    /** The members that each peer reports hearing. Valid only while that peer is heard. */
    private final Map<Long, Set<Long>> hearing = new TreeMap<>();

    /** The members by which each peer reports being heard. Valid only while that peer is heard. */
    private final Map<Long, Set<Long>> reaching = new TreeMap<>();

    /** The time of the last relayed message from each member. */
    private final Map<Long, Long> relayedNanos = new TreeMap<>();

    /**
     * Creates a routing table with no known links.
     *
     * @param self this member's id
     * @param silenceNanos the time without a direct message after which a link counts as down
     */
    public PeerRoutes(long self, long silenceNanos) {
        this.self = self;
        this.silenceNanos = silenceNanos;
    }

    /** Records a direct message from a member. */
    public void heard(long from, long nowNanos) {
        heardNanos.put(from, nowNanos);
    }

    /** Records a peer's report of the members that it hears, and of those among them that hear it. */
    public void recordReport(long from, Set<Long> others, Set<Long> reached) {
        hearing.put(from, others);
        reaching.put(from, reached);
    }

    /** Records a relayed message from a member. */
    public void recordRelayed(long from, long nowNanos) {
        relayedNanos.put(from, nowNanos);
    }

    /** Returns the members from which a direct message has arrived recently. */
    public Set<Long> heard(long nowNanos) {
        Set<Long> heard = new TreeSet<>();
        heardNanos.forEach((member, at) -> {
            if (nowNanos - at <= silenceNanos) {
                heard.add(member);
            }
        });
        return heard;
    }

    /** Returns the members whose direct link works in both directions, according to their last reports. */
    public Set<Long> reached(long nowNanos) {
        Set<Long> reached = heard(nowNanos);
        reached.removeIf(member -> !hearsSelf(member));
        return reached;
    }

    private boolean hearsSelf(long member) {
        return hearing.getOrDefault(member, Set.of()).contains(self);
    }

    /** Returns whether a member's message has arrived recently, directly or through a relay. */
    public boolean isAlive(long member, long nowNanos) {
        return member == self || isRecent(heardNanos, member, nowNanos) || isRecent(relayedNanos, member, nowNanos);
    }

    /** Returns the relay for a message, or empty to send it directly: the link works, or no relay is known. */
    public Optional<Long> relayFor(long to, long nowNanos) {
        if (isRecent(heardNanos, to, nowNanos) && !isRecent(relayedNanos, to, nowNanos)) {
            return Optional.empty();
        }
        List<Long> others = hearing.keySet().stream()
                .filter(by -> by != to && isRecent(heardNanos, by, nowNanos))
                .toList();
        return others.stream()
                .filter(by ->
                        hearsSelf(by) && reaching.getOrDefault(by, Set.of()).contains(to))
                .findFirst()
                .or(() -> others.stream()
                        .filter(by -> hearing.getOrDefault(by, Set.of()).contains(to))
                        .findFirst());
    }

    private boolean isRecent(Map<Long, Long> times, long member, long nowNanos) {
        Long at = times.get(member);
        return at != null && nowNanos - at <= silenceNanos;
    }

    /** Forgets all but these members. */
    public void keepOnly(Set<Long> members) {
        heardNanos.keySet().retainAll(members);
        hearing.keySet().retainAll(members);
        reaching.keySet().retainAll(members);
        relayedNanos.keySet().retainAll(members);
    }
}
