package io.headgate.gossip;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.zip.CRC32C;

/**
 * Assigns the health checks of each subject, such as an endpoint, to a few of the live nodes, so that not every node
 * checks it.
 *
 * <p>Source: Thaler and Ravishankar, "Using Name-Based Mappings to Increase Hit Rates" (1998), called rendezvous
 * hashing. Every node has a score for every subject, and the highest ones win: all who know the same nodes come to the
 * same result, and who comes or goes changes only what it wins or had. Linear in the number of nodes.
 */
public final class CheckerAssignment {
    /** Enough for a majority of others when one of them is wrong or gone. */
    public static final int COUNT = 3;

    private CheckerAssignment() {}

    /** Whether a node is one of the {@link #COUNT} that look after a subject. */
    public static boolean include(String node, String subject, Collection<String> present) {
        if (present.size() <= COUNT) {
            return true;
        }
        long own = score(node, subject);
        int ahead = 0;
        for (String other : present) {
            long its = score(other, subject);
            if (!other.equals(node) && (its > own || (its == own && other.compareTo(node) > 0))) {
                ahead++;
            }
        }
        return ahead < COUNT;
    }

    private static long score(String node, String subject) {
        var checksum = new CRC32C();
        checksum.update(node.getBytes(StandardCharsets.UTF_8));
        checksum.update(0);
        checksum.update(subject.getBytes(StandardCharsets.UTF_8));
        // A checksum is linear: names that differ in one letter would have scores that differ alike for all subjects.
        long mixed = checksum.getValue() * 0x9e37_79b9_7f4a_7c15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xd6e8_feb8_6659_fd93L;
        return mixed >>> 1;
    }
}
