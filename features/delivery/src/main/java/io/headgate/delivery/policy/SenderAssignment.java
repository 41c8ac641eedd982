package io.headgate.delivery.policy;

import io.headgate.configuration.delivery.SubscriptionConfig;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Assigns partitions to nodes by rendezvous hashing (Thaler and Ravishankar, 1998). Each subscription ranks the nodes
 * by a hash of its id and their names, and deals its partitions to the first few. Every node computes the same result
 * without a coordinator, and a node that joins or leaves affects only the subscriptions in which it ranks high enough.
 *
 * <p>The hash is part of the protocol: nodes that disagree on it leave partitions unclaimed.
 */
public final class SenderAssignment {
    private SenderAssignment() {}

    /** Returns the nodes in the order in which a subscription uses them. */
    public static List<String> rank(long subscription, Collection<String> nodes) {
        return nodes.stream()
                .sorted(Comparator.comparingLong((String node) -> weight(subscription, node))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** Returns the number of nodes that send. Each needs a partition, a request in flight and a token of the burst. */
    public static int senderCount(SubscriptionConfig config, int partitions, int nodes) {
        return IntStream.of(config.senders(), config.concurrency(), config.burst(), partitions, nodes)
                .min()
                .orElseThrow();
    }

    /** Returns the partitions of the node at a rank; none if it is not among the senders. */
    public static List<Integer> partitions(int rank, int senders, int partitions) {
        return IntStream.range(0, partitions)
                .filter(partition -> partition % senders == rank)
                .boxed()
                .toList();
    }

    /**
     * Returns the senders that follow one on a hash ring, so that each has {@code count} watchers. The hash separates
     * senders that started together, and may therefore fail together.
     */
    public static List<Long> watchedBy(long sender, Collection<Long> senders, int count) {
        long position = mix(sender);
        return senders.stream()
                .filter(other -> other != sender)
                .sorted((one, other) -> Long.compareUnsigned(mix(one) - position, mix(other) - position))
                .limit(count)
                .toList();
    }

    /** Mixes the bits, because names such as n1 and n2 have adjacent hash codes. */
    private static long weight(long subscription, String node) {
        return mix(subscription * 0x9E3779B97F4A7C15L + node.hashCode());
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
        return bits ^ (bits >>> 31);
    }
}
