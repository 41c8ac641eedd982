package io.headgate.importer.caddy.request;

import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.output.OutputMap;
import java.util.List;
import java.util.Optional;

/** A matcher that a branch has passed without deciding it, with the request as it was then. Confined to its run. */
public final class PendingMatcher {
    private final CaddyDirective definition;
    private final CaddyRequest request;
    private final List<OutputMap> initialCases;

    private PendingMatcher(CaddyDirective definition, CaddyRequest request, List<OutputMap> initialCases) {
        this.definition = definition;
        this.request = request;
        this.initialCases = initialCases;
    }

    /** Returns nothing if the branch already decides the matcher, or if a {@code match} cannot express it. */
    public static Optional<PendingMatcher> of(CaddyDirective definition, CaddyRequest request) {
        return cases(definition, request)
                .filter(cases -> !cases.isEmpty() && !cases.getFirst().isEmpty())
                .map(cases -> new PendingMatcher(definition, request.copy(), cases));
    }

    private static Optional<List<OutputMap>> cases(CaddyDirective definition, CaddyRequest request) {
        try {
            return request.facts()
                    .cases(facts ->
                            CaddyMatchers.matches(definition, request.copy(facts), CaddyMatchers.Purpose.OTHER));
        } catch (FileMatcher.Undecided | NoEquivalentException _) {
            return Optional.empty();
        }
    }

    /** Returns values of {@code match}, of which exactly one holds for each request of the branch that matches. */
    public List<OutputMap> cases() {
        return cases(definition, request).orElse(initialCases);
    }

    /** Whether no request of the branch can meet both matchers. */
    public boolean excludes(PendingMatcher other) {
        try {
            return request.facts()
                    .cases(facts -> matches(facts) && other.matches(facts))
                    .filter(List::isEmpty)
                    .isPresent();
        } catch (FileMatcher.Undecided | NoEquivalentException _) {
            return false;
        }
    }

    private boolean matches(PathFacts facts) {
        return CaddyMatchers.matches(definition, request.copy(facts), CaddyMatchers.Purpose.OTHER);
    }

    /** Decides the matcher, which splits the branch. */
    public boolean matches() {
        return matches(request.facts());
    }
}
