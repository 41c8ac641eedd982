package io.headgate.property;

import java.util.ArrayList;
import java.util.List;

/**
 * A shrink pass that switches to a simpler alternative and redraws the values that it needs. This coarse pass runs
 * first, because the others cannot move between branches that have nothing in common.
 */
final class LowerBranchesPass implements ShrinkPass {
    private static final int DRAWS = 2;

    @Override
    public int places(Trial target) {
        return target.spans().size();
    }

    @Override
    public void tryFrom(int place, Shrinker shrinker) {
        ChoiceSpan span = shrinker.target().spans().get(place);
        if (span.label() != OneOfGenerator.LABEL
                || span.length() == 0
                || !(shrinker.choices().get(span.start()) instanceof IntegerChoice branch)) {
            return;
        }
        for (long lower = 0; lower < branch.value(); lower++) {
            if (takes(new IntegerChoice(branch.bounds(), lower), place, span, shrinker)) {
                return;
            }
        }
    }

    private static boolean takes(Choice branch, int place, ChoiceSpan span, Shrinker shrinker) {
        if (shrinker.consider(shrinker.with(span.start(), branch))) {
            return true;
        }
        List<Choice> prefix = new ArrayList<>(shrinker.choices().subList(0, span.start()));
        prefix.add(branch);
        for (int draw = 0; draw < DRAWS; draw++) {
            Shrinker.Attempt attempt = shrinker.attemptAndDraw(prefix);
            if (attempt.accepted()) {
                return true;
            }
            Trial drawn = attempt.trial();
            if (place >= drawn.spans().size()) {
                continue; // A body that depends on more than its draws can end before it reaches the span.
            }
            ChoiceSpan now = drawn.spans().get(place);
            if (shrinker.consider(
                    shrinker.with(span.start(), span.end(), drawn.choices().subList(now.start(), now.end())))) {
                return true;
            }
        }
        return false;
    }
}
