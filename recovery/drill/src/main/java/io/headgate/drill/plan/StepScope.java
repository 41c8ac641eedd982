package io.headgate.drill.plan;

import java.util.List;
import java.util.Set;

/**
 * Selects the kinds of drill run that include a step, and the command that replaces it in a rehearsal.
 *
 * @param only the kinds of run that have the step; empty for all
 * @param usesSource whether the step refers to a variable of the source site
 * @param rehearsal the command that replaces a {@code command} or {@code http} step in a rehearsal; empty for none
 */
public record StepScope(Set<RunKind> only, boolean usesSource, List<String> rehearsal) {
    /** A step of every run. */
    public static final StepScope ALWAYS = new StepScope(Set.of(), /* usesSource= */ false, List.of());

    public StepScope {
        only = Set.copyOf(only);
        rehearsal = List.copyOf(rehearsal);
    }

    /** A rehearsal has the steps of a planned failover. */
    public boolean includes(RunKind kind) {
        return only.isEmpty() || only.contains(kind == RunKind.REHEARSAL ? RunKind.FAILOVER : kind);
    }

    /** Returns whether a run continues if the step fails, because it probably needs the site that is lost. */
    public boolean isBestEffort(RunKind kind) {
        return kind == RunKind.DISASTER && usesSource && only.isEmpty();
    }
}
