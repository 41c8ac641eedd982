package io.headgate.cli.coordination;

import io.headgate.cli.coordination.SearchCoverage.Margin;
import io.headgate.coordination.ConsistencyModel;
import io.headgate.coordination.CoordinationMechanism;
import io.headgate.coordination.NamedGuarantee;
import io.headgate.coordination.ReplicaSearch;
import io.headgate.coordination.ReplicaSearch.StartBounds;
import io.headgate.coordination.ReplicaSearch.Verdict;
import io.headgate.coordination.ReplicatedObject.Request;
import io.headgate.coordination.SearchBounds;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * A completed search of a defined object under one mechanism.
 *
 * @param bounds those of the claim, or larger ones
 */
record DefinedSearch(
        ObjectDefinition object, SearchBounds bounds, Verdict<ObjectState> verdict, SearchCoverage coverage) {
    /** The length up to which a search follows a shrinking safety margin on its own. */
    private static final int DEEPER_OPERATIONS = 8;

    /**
     * Searches within the claim's bounds. If concurrency uses up a safety margin, it searches again, with a budget, and
     * raises the bounds that the claim does not set.
     *
     * @throws ClaimException if the object is defective, or exceeds a limit
     */
    static DefinedSearch of(
            CoordinationClaim claim,
            ClaimPiece.Defined piece,
            CoordinationMechanism<? super Request<ObjectState>> mechanism,
            IntConsumer progress) {
        ObjectDefinition object = piece.object();
        SearchBounds bounds = claim.bounds();
        DefinedSearch first = run(claim, object, mechanism, bounds, piece.starts(), progress);
        var deeper = new SearchBounds(
                piece.mayAddOperations() ? DEEPER_OPERATIONS : bounds.operations(),
                piece.mayAddProcesses() ? object.processNames().size() : bounds.processes());
        if (first.openMargins().isEmpty() || deeper.equals(bounds)) {
            return first;
        }
        var budget = new StartBounds(piece.starts().states(), ClaimsFile.DEFAULT_STARTS.histories());
        DefinedSearch second = run(claim, object, mechanism, deeper, budget, progress);
        boolean isShallower = second.verdict instanceof Verdict.NotFound<ObjectState> again
                && first.verdict instanceof Verdict.NotFound<ObjectState> before
                && (again.operations() < before.operations() || again.laterStates() < before.laterStates());
        return isShallower || !second.openMargins().isEmpty() ? first : second;
    }

    private static DefinedSearch run(
            CoordinationClaim claim,
            ObjectDefinition object,
            CoordinationMechanism<? super Request<ObjectState>> mechanism,
            SearchBounds bounds,
            StartBounds starts,
            IntConsumer progress) {
        ConsistencyModel promise = claim.promise() == NamedGuarantee.ITS_OWN
                ? ConsistencyModel.CAUSAL
                : ConsistencyModel.valueOf(claim.promise().name());
        var coverage = new SearchCoverage();
        Verdict<ObjectState> verdict = new ReplicaSearch<>(
                        new ObjectInterpreter(object, coverage), promise, mechanism, bounds, starts, progress)
                .run();
        if (verdict instanceof Verdict.Defective<ObjectState>(var scenario)) {
            throw new ClaimException(new ScenarioText(object, claim.promise(), scenario).defect());
        }
        return new DefinedSearch(object, bounds, verdict, coverage);
    }

    /** Returns the margins that larger bounds may use up: all but those that two more operations did not shrink. */
    List<Margin> openMargins() {
        if (!(verdict instanceof Verdict.NotFound<ObjectState> notFound)) {
            return List.of();
        }
        boolean hasAllProcesses = bounds.processes() == object.namedProcesses().size();
        return coverage.margins().stream()
                .filter(margin -> margin.length() + 2 > notFound.operations()
                        || (!hasAllProcesses && margin.length() >= bounds.processes()))
                .toList();
    }

    /** Returns whether it found neither a failure nor a sign of one just beyond its bounds. */
    boolean isClear() {
        return verdict instanceof Verdict.NotFound && openMargins().isEmpty();
    }
}
