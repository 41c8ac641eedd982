package io.headgate.property;

import java.util.List;

/**
 * A shrink pass that replaces a span with a nested span of the same label, that is, a recursive value with one of its
 * parts.
 */
final class RaiseDescendantsPass implements ShrinkPass {
    /** Parts tried for one whole: where the outer ones will not do, the others seldom do. */
    private static final int PARTS = 8;

    @Override
    public int places(Trial target) {
        return target.spans().size();
    }

    @Override
    public void tryFrom(int place, Shrinker shrinker) {
        Trial target = shrinker.target();
        ChoiceSpan whole = target.spans().get(place);
        int tried = 0;
        for (ChoiceSpan part : target.spans().subList(place + 1, target.spans().size())) {
            if (part.start() >= whole.end() || tried == PARTS) {
                return;
            }
            if (part.label() == whole.label() && part.length() < whole.length()) {
                tried++;
                List<Choice> choices = target.choices().subList(part.start(), part.end());
                if (shrinker.consider(shrinker.with(whole.start(), whole.end(), choices))) {
                    return;
                }
            }
        }
    }
}
