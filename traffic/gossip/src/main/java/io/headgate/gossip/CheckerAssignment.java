package io.headgate.gossip;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.zip.CRC32C;

/**
 * Assigns the health checks of each subject, such as an endpoint, to a few of the live nodes, so that not every node
 * checks it. Confined to its owner's thread.
 *
 * <p>Source: Thaler and Ravishankar, "Using Name-Based Mappings to Increase Hit Rates" (1998), called rendezvous
 * hashing. Every node has a score for every subject, and the highest scores win. Nodes with the same membership reach
 * the same result, and a node that joins or leaves changes only its own subjects. The score is derived from the CRC-32C
 * of the node's name, a zero byte and the subject. It must not change between releases.
 *
 * <p>A node needs to know only whether it is a checker itself, so it stops at the third higher score. Among n nodes,
 * that takes about {@code 3 + 3 ln(n / 3)} comparisons on average: 18 for 500 nodes.
 */
final class CheckerAssignment {
    /** Enough for a majority of others when one of them is wrong or gone. */
    static final int COUNT = 3;

    private final List<String> nodes;
    private final int ownIndex;

    /** The results of {@link #nodeTerms}, by the length of the subject. */
    private final Map<Integer, int[]> termsByLength = new HashMap<>();

    /** @param present the live nodes, including {@code self} */
    CheckerAssignment(String self, SortedSet<String> present) {
        nodes = List.copyOf(present);
        ownIndex = nodes.indexOf(self);
    }

    /** Returns whether this node is one of the {@link #COUNT} that check a subject. */
    boolean includes(String subject) {
        if (nodes.size() <= COUNT) {
            return true;
        }
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        int subjectTerm = checksum(bytes);
        int[] terms = termsByLength.computeIfAbsent(bytes.length, this::nodeTerms);
        long own = score(terms[ownIndex] ^ subjectTerm);
        int ahead = 0;
        for (int i = 0; i < terms.length && ahead < COUNT; i++) {
            long other = score(terms[i] ^ subjectTerm);
            if (other > own || (other == own && i > ownIndex)) {
                ahead++;
            }
        }
        return ahead < COUNT;
    }

    /**
     * Returns the part of each node's checksum that all subjects of one length share. With as many zeros as the subject
     * has bytes, {@code crc(prefix + subject) = crc(prefix + zeros) ^ crc(zeros) ^ crc(subject)}.
     */
    private int[] nodeTerms(int subjectBytes) {
        int ofZeros = checksum(new byte[subjectBytes]);
        return nodes.stream()
                .map(node -> node.getBytes(StandardCharsets.UTF_8))
                .mapToInt(name -> checksum(Arrays.copyOf(name, name.length + 1 + subjectBytes)) ^ ofZeros)
                .toArray();
    }

    private static int checksum(byte[] bytes) {
        var checksum = new CRC32C();
        checksum.update(bytes);
        return (int) checksum.getValue();
    }

    private static long score(int checksum) {
        // A checksum is linear: names that differ in one letter would have scores that differ alike for all subjects.
        long mixed = Integer.toUnsignedLong(checksum) * 0x9e37_79b9_7f4a_7c15L;
        mixed = (mixed ^ (mixed >>> 32)) * 0xd6e8_feb8_6659_fd93L;
        return mixed >>> 1;
    }
}
