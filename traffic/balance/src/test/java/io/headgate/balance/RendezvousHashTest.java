package io.headgate.balance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RendezvousHashTest {
    private static final int KEYS = 20_000;
    private static final List<String> NAMES = List.of("a", "b", "c");

    private static List<String> assign(List<String> names, Integer... weights) {
        var hash = new RendezvousHash(names, List.of(weights));
        return LongStream.range(0, KEYS)
                .mapToObj(key -> names.get(hash.choose(key)))
                .toList();
    }

    private static Set<String> moves(List<String> before, List<String> after) {
        return IntStream.range(0, KEYS)
                .filter(key -> !before.get(key).equals(after.get(key)))
                .mapToObj(key -> before.get(key) + ">" + after.get(key))
                .collect(Collectors.toSet());
    }

    @Test
    void sharesFollowTheWeights() {
        Map<String, Long> shares =
                assign(NAMES, 70, 25, 5).stream().collect(Collectors.groupingBy(name -> name, Collectors.counting()));
        assertThat(shares.get("a")).isBetween(13_700L, 14_300L);
        assertThat(shares.get("c")).isBetween(880L, 1_120L);
    }

    @Test
    void keysMoveOnlyTowardsAWeightThatGrows() {
        assertThat(moves(assign(NAMES, 45, 10, 45), assign(NAMES, 40, 20, 40))).containsExactlyInAnyOrder("a>b", "c>b");
    }

    @Test
    void aWeightOfZeroIsLikeARemovalAndTheOrderDoesNotMatter() {
        List<String> without = assign(NAMES, 45, 0, 45);
        assertThat(without).isEqualTo(assign(List.of("c", "a"), 1, 1));
        assertThat(moves(assign(NAMES, 45, 10, 45), without)).containsExactlyInAnyOrder("b>a", "b>c");
    }

    /** Nodes of different releases must agree. */
    @Test
    void theAssignmentNeverChanges() {
        assertThat(String.join("", assign(NAMES, 3, 2, 1).subList(0, 24))).isEqualTo("aaaaaabccaaaabaaaaabccab");
    }
}
