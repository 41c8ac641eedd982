package io.headgate.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class CheckerAssignmentTest {
    private static SortedSet<String> nodes(int count) {
        return IntStream.range(0, count).mapToObj(i -> "edge-" + i).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The definition that all releases share. */
    private static long score(String node, String subject) {
        var checksum = new CRC32C();
        checksum.update((node + '\0' + subject).getBytes(StandardCharsets.UTF_8));
        long mixed = checksum.getValue() * 0x9e37_79b9_7f4a_7c15L;
        return ((mixed ^ (mixed >>> 32)) * 0xd6e8_feb8_6659_fd93L) >>> 1;
    }

    @Test
    void theThreeNodesWithTheHighestScoresCheckASubject() {
        for (int count : List.of(1, 3, 4, 5, 30)) {
            SortedSet<String> nodes = nodes(count);
            for (int i = 0; i < 40; i++) {
                String subject = "é".repeat(i) + "/10.0.0." + i;
                List<String> ranked = nodes.stream()
                        .sorted(Comparator.comparingLong(node -> -score(node, subject)))
                        .toList();
                assertThat(ranked.stream().filter(node -> new CheckerAssignment(node, nodes).includes(subject)))
                        .containsExactlyElementsOf(ranked.subList(0, Math.min(count, 3)));
            }
        }
    }

    @Test
    void subjectsAreDividedEvenly() {
        SortedSet<String> nodes = nodes(10);
        for (String node : nodes) {
            long assigned = IntStream.range(0, 10_000)
                    .mapToObj(i -> "api/10.0." + i / 256 + "." + i % 256 + ":80")
                    .filter(new CheckerAssignment(node, nodes)::includes)
                    .count();
            assertThat(assigned).isBetween(2_700L, 3_300L);
        }
    }
}
