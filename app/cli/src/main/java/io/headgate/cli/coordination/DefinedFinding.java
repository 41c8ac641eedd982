package io.headgate.cli.coordination;

import io.headgate.cli.coordination.ObjectDefinition.Operation;
import io.headgate.cli.coordination.expression.CelValues;
import io.headgate.coordination.ConsistencyModel;
import io.headgate.coordination.CoordinationMechanism;
import io.headgate.coordination.CoordinationPlacement;
import io.headgate.coordination.NamedGuarantee;
import io.headgate.coordination.ReplicaSearch;
import io.headgate.coordination.ReplicaSearch.Verdict;
import io.headgate.coordination.ReplicatedObject.MergeOrder;
import io.headgate.coordination.ReplicatedObject.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final SearchCoverage coverage = new SearchCoverage();
    private final ObjectInterpreter interpreter;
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
        interpreter = new ObjectInterpreter(object, coverage);
        verdict = search(claim.ordered());
        if (verdict instanceof Verdict.NotFound<ObjectState> notFound) {
            assessCoverage(notFound.hasAllStates());
        }
    }

    private Verdict<ObjectState> search(Collection<String> ordered) {
        ConsistencyModel promise = claim.promise() == NamedGuarantee.ITS_OWN
                ? ConsistencyModel.CAUSAL
                : ConsistencyModel.valueOf(claim.promise().name());
        Verdict<ObjectState> found = new ReplicaSearch<>(
                        interpreter, promise, mechanism(ordered), claim.bounds(), piece.starts(), progress)
                .run();
        if (found instanceof Verdict.Defective<ObjectState>(var scenario)) {
            throw new ClaimException(new ScenarioText(object, claim.promise(), scenario).defect());
        }
        return found;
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

    private void assessCoverage(boolean hasAllStates) {
        if (claim.bounds().operations() < 2 || claim.bounds().processes() < 2) {
            doubts.add(piece.place() + ": these bounds allow no concurrent operations. Use at least 2 operations and"
                    + " 2 processes.");
        }
        coverage.assess(object, hasAllStates, doubts::add, warnings::add);
        if (claim.promise() == NamedGuarantee.CAUSAL && object.invariants().isEmpty()) {
            warnings.add(piece.place() + ": the object has no invariants, and the results of every object are causal.");
        }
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
                .orElseGet(() -> (isConclusive() ? "nothing found that needs coordination" : "inconclusive")
                        + ", up to " + claim.bounds() + " (" + histories() + " histories)");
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
        notes.add("initial state: " + ScenarioText.shortened(interpreter.initial()));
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
        return notes;
    }

    private static String laterStates(Verdict.NotFound<ObjectState> notFound) {
        String each = ", with up to " + notFound.laterOperations() + " operations from each";
        if (notFound.hasAllStates()) {
            return notFound.laterStates() == 0
                    ? "none"
                    : "all " + notFound.laterStates() + " that serial runs reach" + each;
        }
        return "only the nearest " + notFound.laterStates() + " that serial runs reach" + each;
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
                actions(), ordered -> !ordered.isEmpty() && search(ordered) instanceof Verdict.NotFound);
        return enough.isEmpty() ? List.of(Set.copyOf(actions())) : enough;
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
            json.writeNumberProperty("operations", claim.bounds().operations());
            json.writeNumberProperty("processes", claim.bounds().processes());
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
