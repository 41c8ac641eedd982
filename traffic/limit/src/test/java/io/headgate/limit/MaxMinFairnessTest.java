package io.headgate.limit;

import static io.headgate.property.Generators.composite;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.longs;
import static io.headgate.property.Generators.permutations;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.limit.MaxMinFairness.Claim;
import io.headgate.property.Generator;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MaxMinFairnessTest {
    private static final Generator<Claim> CLAIMS =
            composite(tc -> new Claim(tc.draw(longs(0, 60)), tc.draw(integers(1, 4))));

    private static List<Claim> claims(TestCase tc) {
        return tc.draw(lists(CLAIMS).maxSize(8), "claims");
    }

    private static List<Claim> alike(long... wanted) {
        return LongStream.of(wanted).mapToObj(each -> new Claim(each, 1)).toList();
    }

    @Test
    void whoWantsLittleGetsItAndTheOthersShareTheRest() {
        assertThat(MaxMinFairness.divide(400, alike(300, 120, 40, 5))).containsExactly(235, 120, 40, 5);
        assertThat(MaxMinFairness.divide(120, alike(1000, 50, 10))).containsExactly(60, 50, 10);
    }

    @Test
    void twiceTheWeightGetsTwiceAsMuch() {
        assertThat(MaxMinFairness.divide(90, List.of(new Claim(100, 2), new Claim(100, 1), new Claim(0, 5))))
                .containsExactly(60, 30, 0);
    }

    @HegelTest
    void allIsGivenThatIsWantedAndNoMore(TestCase tc) {
        List<Claim> claims = claims(tc);
        long whole = tc.draw(longs(0, 100), "whole");

        long[] parts = MaxMinFairness.divide(whole, claims);

        long wanted = claims.stream().mapToLong(Claim::wanted).sum();
        assertThat(LongStream.of(parts).sum())
                .isLessThanOrEqualTo(whole)
                .isGreaterThanOrEqualTo(Math.min(whole, wanted) - claims.size());
        for (int i = 0; i < parts.length; i++) {
            assertThat(parts[i]).isBetween(0L, claims.get(i).wanted());
        }
    }

    /** The definition of max-min fairness: whoever wants more has, for his weight, no less than anybody else. */
    @HegelTest
    void nobodyHasMoreThanOneWhoWantsMore(TestCase tc) {
        List<Claim> claims = claims(tc);

        long[] parts = MaxMinFairness.divide(tc.draw(longs(0, 100), "whole"), claims);

        for (int poor = 0; poor < parts.length; poor++) {
            for (int rich = 0;
                    rich < parts.length && parts[poor] < claims.get(poor).wanted();
                    rich++) {
                // Within the unit that is rounded down.
                assertThat(parts[rich] * claims.get(poor).weight())
                        .isLessThanOrEqualTo(
                                (parts[poor] + 1) * claims.get(rich).weight());
            }
        }
    }

    @HegelTest
    void theOrderOfClaimsDoesNotMatter(TestCase tc) {
        List<Claim> claims = claims(tc);
        long whole = tc.draw(longs(0, 100), "whole");
        List<Integer> order =
                tc.draw(permutations(IntStream.range(0, claims.size()).boxed().toList()), "order");

        long[] parts = MaxMinFairness.divide(whole, claims);
        long[] shuffled =
                MaxMinFairness.divide(whole, order.stream().map(claims::get).toList());

        for (int i = 0; i < shuffled.length; i++) {
            assertThat(shuffled[i]).isEqualTo(parts[order.get(i)]);
        }
    }

    @HegelTest
    void whoWantsMoreGetsNoLessAndTakesItFromOthersOnly(TestCase tc) {
        List<Claim> claims = tc.draw(lists(CLAIMS).minSize(1).maxSize(8), "claims");
        long whole = tc.draw(longs(0, 100), "whole");
        int who = tc.draw(integers(0, claims.size() - 1), "who");
        List<Claim> greedier = new ArrayList<>(claims);
        Claim before = claims.get(who);
        greedier.set(who, new Claim(before.wanted() + tc.draw(longs(1, 60), "more"), before.weight()));

        long[] parts = MaxMinFairness.divide(whole, claims);
        long[] after = MaxMinFairness.divide(whole, greedier);

        assertThat(after[who]).isGreaterThanOrEqualTo(parts[who]);
        for (int i = 0; i < parts.length; i++) {
            assertThat(i == who || after[i] <= parts[i] + 1).isTrue();
        }
    }

    @HegelTest
    void whatWasDividedIsDividedAlikeAgain(TestCase tc) {
        List<Claim> claims = claims(tc);
        long whole = tc.draw(longs(0, 100), "whole");
        long[] parts = MaxMinFairness.divide(whole, claims);
        List<Claim> content = new ArrayList<>();
        for (int i = 0; i < parts.length; i++) {
            content.add(new Claim(parts[i], claims.get(i).weight()));
        }

        assertThat(MaxMinFairness.divide(whole, content)).isEqualTo(parts);
    }

    @Test
    void aWholeThatCannotBeCountedIsRefused() {
        assertThatThrownBy(() -> MaxMinFairness.divide(Long.MAX_VALUE / 2, alike(1, 1)))
                .isInstanceOf(ArithmeticException.class);
        assertThatThrownBy(() -> MaxMinFairness.divide(-1, alike(1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("whole: -1");
    }
}
