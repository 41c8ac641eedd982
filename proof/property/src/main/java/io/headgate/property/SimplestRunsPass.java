package io.headgate.property;

import java.util.ArrayList;
import java.util.List;

/**
 * A shrink pass that sets the longest possible run of choices to their simplest values, without removing elements from
 * collections. It isolates the few choices that matter in a number of attempts that is linear in those few and
 * logarithmic in the total.
 */
final class SimplestRunsPass implements ShrinkPass {
    @Override
    public int places(Trial target) {
        return target.choices().size();
    }

    @Override
    public void tryFrom(int place, Shrinker shrinker) {
        List<Choice> choices = shrinker.choices();
        int[] elementEnds = shrinker.elementEnds();
        if (choices.get(place).isSimplest() || elementEnds[place] > 0) {
            return;
        }
        GallopingSearch.last(choices.size() - place, count -> {
            List<Choice> attempt = new ArrayList<>(choices);
            for (int i = place; i < place + count; i++) {
                if (elementEnds[i] == 0) {
                    attempt.set(i, choices.get(i).bounds().simplest());
                }
            }
            return shrinker.consider(attempt);
        });
    }
}
