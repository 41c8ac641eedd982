package io.headgate.cli.coordination;

import io.headgate.cli.coordination.ObjectDefinition.Operation;
import io.headgate.cli.coordination.SearchCoverage.Margin;
import io.headgate.cli.coordination.expression.CelValues;
import io.headgate.coordination.CoordinationMechanism;
import io.headgate.coordination.CoordinationPlacement;
import io.headgate.coordination.NamedGuarantee;
import io.headgate.coordination.ReplicaSearch;
import io.headgate.coordination.ReplicaSearch.Gap;
import io.headgate.coordination.ReplicaSearch.Verdict;
import io.headgate.coordination.ReplicatedObject.MergeOrder;
import io.headgate.coordination.ReplicatedObject.Request;
import io.headgate.coordination.SearchBounds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.core.JsonGenerator;

/** The result of checking a claim about an object that the file defines. */
final class DefinedFinding implements ClaimFinding {
    private final CoordinationClaim claim;
    private final ClaimPiece.Defined piece;
    private final ObjectDefinition object;
    private final IntConsumer progress;
    private final DefinedSearch search;
    private final Verdict<ObjectState> verdict;

    /** The reasons why a search that found nothing is no evidence. */
    private final List<String> doubts = new ArrayList<>();

    private final List<String> warnings = new ArrayList<>();

    /** @throws ClaimException if the object is defective, or exceeds a limit */
    DefinedFinding(CoordinationClaim claim, ClaimPiece.Defined piece, IntConsumer progress) {
        this.claim = claim;
        this.piece = piece;
        this.progress = progress;
        object = piece.object();
        search = search(mechanism(claim.ordered()));
        verdict = search.verdict();
        if (verdict instanceof Verdict.NotFound<ObjectState> notFound) {
            assessCoverage(notFound);
        }
    }

    private DefinedSearch search(CoordinationMechanism<? super Request<ObjectState>> mechanism) {
        return DefinedSearch.of(claim, piece, mechanism, progress);
    }

    private CoordinationMechanism<? super Request<ObjectState>> mechanism(Collection<String> ordered) {
        if (!ordered.isEmpty()) {
            return CoordinationMechanism.<Request<ObjectState>>ordering(request -> ordered.contains(request.action()));
        }
        return switch (claim.help()) {
            case NONE -> CoordinationMechanism.none();
            case LEADER -> CoordinationMechanism.leader();
            case MAJORITY -> CoordinationMechanism.quorumReads();
            case LEASE -> CoordinationMechanism.<Request<ObjectState>>lease(Request::changes);
            case TWO_PHASE_COMMIT, SHARES -> throw new IllegalStateException("the reader rejects " + claim.help());
        };
    }

    private void assessCoverage(Verdict.NotFound<ObjectState> notFound) {
        SearchCoverage coverage = search.coverage();
        if (!coverage.typeErrors().isEmpty()) {
            throw new ClaimException(coverage.typeErrors());
        }
        coverage.assessUse(object, doubts::add, warnings::add);
        if (claim.bounds().operations() < 2 || claim.bounds().processes() < 2) {
            doubts.add(piece.place() + ": these bounds allow no concurrent operations. Use at least 2 operations and"
                    + " 2 processes.");
        } else if (!coverage.hasConcurrency() && !claim.isCoordinated() && doubts.isEmpty()) {
            doubts.add(piece.place() + ": no two operations ever ran concurrently. Check the guards. If one process is"
                    + " meant to run everything, add with: leader.");
        }
        int processes = search.bounds().processes();
        for (String unused : object.processNames().stream().skip(processes).toList()) {
            object.operations().stream()
                    .filter(operation ->
                            operation.expressions().anyMatch(expression -> expression.comparesWith(unused)))
                    .forEach(operation -> doubts.add(operation.place() + ": names the process " + unused
                            + ", but only the first " + processes + " ran. Raise processes."));
        }
        if (!notFound.hasAllStates()) {
            coverage.assessLimits(advice(notFound.gaps()), doubts::add, warnings::add);
        }
        List<Margin> open = search.openMargins();
        for (Margin margin : coverage.margins()) {
            if (open.contains(margin)) {
                doubts.add(margin.description() + " More of them may break it. Raise operations or processes.");
            } else {
                warnings.add(margin.description() + " Longer histories came no closer.");
            }
        }
        if (claim.promise() == NamedGuarantee.CAUSAL && object.invariants().isEmpty()) {
            warnings.add(piece.place() + ": the object has no invariants, and the results of every object are causal.");
        }
    }

    private String advice(Set<Gap> gaps) {
        if (gaps.contains(Gap.TOO_LARGE)) {
            return "Use smaller numbers: whatever states is, collections grow by at most "
                    + ReplicaSearch.MAX_NEAR_GROWTH + " elements, or " + ReplicaSearch.MAX_FAR_GROWTH
                    + " in a long run.";
        }
        return piece.starts().states() < ClaimsFile.MAX_STATES
                ? "Use smaller numbers, or raise states."
                : "Use smaller numbers.";
    }

    /** Returns the bounds that every start state got. */
    private SearchBounds searched() {
        return verdict instanceof Verdict.NotFound<ObjectState> notFound
                ? new SearchBounds(notFound.operations(), search.bounds().processes())
                : search.bounds();
    }

    @Override
    public CoordinationClaim claim() {
        return claim;
    }

    @Override
    public boolean needsCoordination() {
        return verdict instanceof Verdict.Needed;
    }

    @Override
    public boolean isConclusive() {
        return doubts.isEmpty();
    }

    @Override
    public long histories() {
        return switch (verdict) {
            case Verdict.Needed<ObjectState> needed -> needed.histories();
            case Verdict.NotFound<ObjectState> notFound -> notFound.histories();
            case Verdict.Defective<ObjectState> _ -> 0;
        };
    }

    private Optional<ScenarioText> scenario() {
        return verdict instanceof Verdict.Needed<ObjectState>(var scenario, var _)
                ? Optional.of(new ScenarioText(object, claim.promise(), scenario))
                : Optional.empty();
    }

    @Override
    public String summary() {
        return scenario()
                .map(DefinedFinding::conflict)
                .orElseGet(
                        () -> (isConclusive() ? "nothing found that needs coordination" : "inconclusive") + ", up to "
                                + searched() + " (" + histories() + (histories() == 1 ? " history)" : " histories)"));
    }

    private static String conflict(ScenarioText text) {
        List<String> actions = text.scenario().conflictingActions();
        int before = text.scenario().start().calls().size();
        return "needs coordination: " + actions.getFirst() + " conflicts with "
                + (actions.size() == 1 ? "itself" : String.join(" and ", actions.subList(1, actions.size()))) + ", and "
                + text.headline() + "; " + text.scenario().steps().size() + " operations show it"
                + (before == 0 ? "" : ", after " + before + " in sequence");
    }

    @Override
    public List<String> notes() {
        if (!(verdict instanceof Verdict.NotFound<ObjectState> notFound)) {
            return List.of();
        }
        var notes = new ArrayList<>(doubts);
        warnings.forEach(warning -> notes.add("warning: " + warning));
        notes.add("initial state: " + ScenarioText.shortened(new ObjectState(object.state()))
                + (notFound.initialOperations() > notFound.operations()
                        ? ", with up to " + notFound.initialOperations() + " operations from it"
                        : ""));
        notes.add("later states: " + laterStates(notFound));
        notes.add("operations: "
                + object.operations().stream().map(DefinedFinding::signature).collect(Collectors.joining(", ")));
        notes.add("checked: " + String.join(", ", checks()));
        notes.add("model: guard, let and result run once, on the origin's replica; every replica applies the effect, "
                + switch (object.merge()) {
                    case COMMUTATIVE -> "in any causal order";
                    case TIMESTAMP -> "in timestamp order";
                    case ARRIVAL -> "in any causal order, and replicas may differ for ever";
                });
        return Collections.unmodifiableList(notes);
    }

    private static String laterStates(Verdict.NotFound<ObjectState> notFound) {
        int count = notFound.laterStates();
        if (count == 0) {
            return "none";
        }
        String which;
        if (notFound.hasAllStates()) {
            which = (count == 1 ? "the only one" : "all " + count) + " that serial runs reach";
        } else {
            which = "only the nearest " + (count - notFound.farStates()) + " that serial runs reach"
                    + (notFound.farStates() == 0 ? "" : " and " + notFound.farStates() + " from long runs");
        }
        int length = notFound.laterOperations();
        return which + ", with up to " + length + (length == 1 ? " operation" : " operations") + " from "
                + (count == 1 ? "it" : "each");
    }

    private static String signature(Operation operation) {
        return operation.name()
                + (operation.parameters().isEmpty()
                        ? ""
                        : operation.parameters().entrySet().stream()
                                .map(domain -> domain.getKey() + " in " + CelValues.text(domain.getValue()))
                                .collect(Collectors.joining(", ", "(", ")")));
    }

    private List<String> checks() {
        var checks = new ArrayList<String>();
        object.invariants().keySet().forEach(name -> checks.add("invariant " + name));
        if (object.hasResults()) {
            checks.add(claim.promise().word() + " results");
        }
        if (object.merge() != MergeOrder.ARRIVAL) {
            checks.add("convergence");
        }
        return checks;
    }

    @Override
    public List<String> witness() {
        return scenario().stream()
                .flatMap(text ->
                        IntStream.range(0, text.scenario().steps().size()).mapToObj(text::label))
                .toList();
    }

    @Override
    public List<String> explanation() {
        return scenario().map(ScenarioText::lines).orElse(List.of());
    }

    @Override
    public Optional<String> svg() {
        return scenario().map(ScenarioText::svg);
    }

    @Override
    public List<String> actions() {
        return object.actions();
    }

    @Override
    public List<Set<String>> placements() {
        if (claim.isCoordinated() || actions().size() > CoordinationPlacement.MOST_ACTIONS) {
            return List.of();
        }
        List<Set<String>> enough = CoordinationPlacement.of(
                actions(),
                ordered -> !ordered.isEmpty() && search(mechanism(ordered)).isClear());
        return enough.isEmpty() ? List.of(Set.copyOf(actions())) : enough;
    }

    @Override
    public List<String> placementNotes(List<Set<String>> placements) {
        if (placements.isEmpty() || placements.getFirst().size() == actions().size()) {
            return List.of();
        }
        var notes = new ArrayList<String>();
        notes.add("An ordered operation is ordered with all operations, also the free ones, so it must"
                + " synchronize with every site.");
        CoordinationPlacement.of(actions(), this::isEnoughAmongThemselves).stream()
                .findFirst()
                .ifPresent(group ->
                        notes.add("Alternatively, order only these among themselves, for example through one leader: "
                                + String.join(" and ", new TreeSet<>(group)) + "."));
        return Collections.unmodifiableList(notes);
    }

    private boolean isEnoughAmongThemselves(Set<String> group) {
        return !group.isEmpty()
                && search(CoordinationMechanism.<Request<ObjectState>>of(
                                (one, other) -> !group.contains(one.action()) || !group.contains(other.action())))
                        .isClear();
    }

    @Override
    public void writeDetails(JsonGenerator json) {
        json.writeBooleanProperty("conclusive", isConclusive());
        scenario().ifPresent(text -> {
            ScenarioJson.property(json, "conflicts", text.scenario().conflictingActions());
            ScenarioJson.write(json, text);
        });
        if (verdict instanceof Verdict.NotFound<ObjectState> notFound) {
            ScenarioJson.property(json, "doubts", doubts);
            ScenarioJson.property(json, "warnings", warnings);
            ScenarioJson.property(json, "checked", checks());
            json.writeObjectPropertyStart("bounds");
            json.writeNumberProperty("operations", searched().operations());
            json.writeNumberProperty("processes", searched().processes());
            ScenarioJson.property(json, "initialState", object.state());
            json.writeNumberProperty("laterStates", notFound.laterStates());
            json.writeNumberProperty("laterOperations", notFound.laterOperations());
            json.writeBooleanProperty("allStates", notFound.hasAllStates());
            Map<String, Object> domains = new LinkedHashMap<>();
            object.operations().forEach(operation -> domains.put(operation.name(), operation.parameters()));
            ScenarioJson.property(json, "parameters", domains);
            json.writeStringProperty("merge", ObjectDefinitionReader.word(object.merge()));
            json.writeEndObject();
        }
    }
}
