package io.headgate.property;

/**
 * A shrink pass that deletes a run of choices, and as many following runs as possible. {@link DeleteSiblingsPass}
 * deletes whole elements; this pass finds the rest, such as the boundary between two collections, whose removal joins
 * them.
 *
 * @param length choices in a run
 */
record DeleteRunsPass(int length) implements ShrinkPass {

    @Override
    public int places(Trial target) {
        return Math.max(0, target.choices().size() - length + 1);
    }

    @Override
    public void tryFrom(int place, Shrinker shrinker) {
        Shrinker.Deletion deletion = shrinker.deletion();
        GallopingSearch.last(
                (shrinker.choices().size() - place) / length,
                count -> deletion.consider(place, place + count * length));
    }
}
