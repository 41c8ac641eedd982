package io.headgate.sql.value.regex;

import io.headgate.sql.value.regex.PatternNode.Greediness;
import java.util.List;

/**
 * The properties of a piece of a pattern that decide how a match is divided.
 *
 * @param greediness that of the first piece inside that has one
 * @param isMixed whether pieces inside differ in greediness
 */
record PatternTraits(Greediness greediness, boolean isMixed, boolean hasGroups, boolean hasBackReferences) {
    static final PatternTraits NONE = of(Greediness.NONE);

    static PatternTraits of(Greediness greediness) {
        return new PatternTraits(greediness, false, false, false);
    }

    static PatternTraits of(PatternNode node) {
        return switch (node) {
            case PatternNode.OneOf _, PatternNode.Constraint _ -> NONE;
            case PatternNode.Sequence(var items) -> NONE.followedBy(items);
            case PatternNode.Alternation(var branches) -> of(Greediness.LONGEST).followedBy(branches);
            case PatternNode.Group group ->
                new PatternTraits(Greediness.NONE, false, true, false).followedBy(of(group.body()));
            case PatternNode.Repetition repetition ->
                of(repetition.greediness()).followedBy(of(repetition.body()));
            case PatternNode.BackReference reference -> new PatternTraits(reference.greediness(), false, false, true);
        };
    }

    PatternTraits followedBy(PatternTraits next) {
        boolean isNeutral = greediness == Greediness.NONE;
        boolean conflicts = !isNeutral && next.greediness != Greediness.NONE && next.greediness != greediness;
        return new PatternTraits(
                isNeutral ? next.greediness : greediness,
                isMixed || next.isMixed || conflicts,
                hasGroups || next.hasGroups,
                hasBackReferences || next.hasBackReferences);
    }

    private PatternTraits followedBy(List<PatternNode> nodes) {
        PatternTraits traits = this;
        for (PatternNode node : nodes) {
            traits = traits.followedBy(of(node));
        }
        return traits;
    }

    boolean prefersShortest() {
        return greediness == Greediness.SHORTEST;
    }

    /** Returns whether it matters how a match is divided inside the piece. */
    boolean hasSubmatches() {
        return hasGroups || hasBackReferences;
    }

    /** Returns whether the piece can take its share of a match as one unit. */
    boolean isUniform() {
        return !isMixed && !hasSubmatches();
    }
}
