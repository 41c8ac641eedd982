package io.headgate.property;

import java.util.List;

/** A shrink pass that deletes as many adjacent spans of the same kind as possible, such as the elements of a list. */
final class DeleteSiblingsPass implements ShrinkPass {
    @Override
    public int places(Trial target) {
        return target.spans().size();
    }

    @Override
    public void tryFrom(int place, Shrinker shrinker) {
        List<ChoiceSpan> run = shrinker.target().siblingsFrom(place);
        ChoiceSpan first = run.getFirst();
        boolean allOfAnElement = first.start() > 0 && shrinker.elementEnds()[first.start() - 1] == first.end();
        if (first.length() == 0 || first.depth() == 0 || allOfAnElement) {
            return;
        }
        Shrinker.Deletion deletion = shrinker.deletion();
        GallopingSearch.last(
                run.size(),
                count -> deletion.consider(first.start(), run.get(count - 1).end()));
    }
}
