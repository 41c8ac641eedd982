package io.headgate.cli.coordination;

import io.headgate.coordination.CoordinationMechanism;
import io.headgate.coordination.CoordinationPlacement;
import io.headgate.coordination.CoordinationSearch;
import io.headgate.coordination.CoordinationVerdict;
import io.headgate.coordination.CoordinationWitness;
import io.headgate.coordination.NamedSpecification;
import io.headgate.coordination.ObjectCall;
import io.headgate.coordination.Specification;
import io.headgate.coordination.WitnessDiagram;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The result of checking a claim about a built-in object. */
final class BuiltInFinding implements ClaimFinding {
    /** Only small sizes are searched: a witness for two places is one for a hundred, once the rest are taken. */
    private static final int MOST_SEARCHED = 2;

    private final CoordinationClaim claim;
    private final NamedSpecification kind;
    private final IntConsumer progress;

    /** The sizes that are searched, the largest last. */
    private final List<Integer> sizes;

    /** One for each size. */
    private final List<CoordinationVerdict<?, ?>> verdicts = new ArrayList<>();

    BuiltInFinding(CoordinationClaim claim, ClaimPiece.BuiltIn piece, boolean searchesAlways, IntConsumer progress) {
        this.claim = claim;
        this.progress = progress;
        kind = piece.kind();
        sizes = kind.hasPlaces()
                ? IntStream.rangeClosed(1, Math.min(piece.size(), MOST_SEARCHED))
                        .boxed()
                        .toList()
                : List.of(piece.size());
        for (int size : sizes) {
            CoordinationSearch<?, ?> search = search(claim, size);
            verdicts.add((searchesAlways ? search.evenIfProven() : search).run());
        }
    }

    /** Returns the actions of an object, which are the same for every promise. */
    static List<String> actions(NamedSpecification kind) {
        return kind.with(kind.promises().getFirst(), Math.max(1, kind.usualSize())).operations().stream()
                .map(BuiltInFinding::action)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the name under which an operation is ordered. All transactions share one. */
    private static String action(Object operation) {
        return operation instanceof ObjectCall call ? call.action() : "transaction";
    }

    private CoordinationSearch<?, ?> search(CoordinationClaim searched, int size) {
        return search(searched, kind.with(searched.promise(), size), size);
    }

    private <O, A> CoordinationSearch<O, A> search(
            CoordinationClaim searched, Specification<O, A> specification, int size) {
        return new CoordinationSearch<>(
                        specification, mechanism(searched, specification, size), searched.question(), searched.bounds())
                .reportingTo(progress);
    }

    private static <O> CoordinationMechanism<? super O> mechanism(
            CoordinationClaim claim, Specification<O, ?> specification, int size) {
        if (!claim.ordered().isEmpty()) {
            return CoordinationMechanism.ordering(operation -> claim.ordered().contains(action(operation)));
        }
        return switch (claim.help()) {
            case NONE -> CoordinationMechanism.none();
            case LEADER -> CoordinationMechanism.leader();
            case MAJORITY -> CoordinationMechanism.quorumReads();
            case LEASE -> CoordinationMechanism.lease(specification);
            case TWO_PHASE_COMMIT -> CoordinationMechanism.twoPhaseCommit(specification);
            case SHARES ->
                CoordinationMechanism.shares(
                        size,
                        claim.bounds().processes(),
                        operation -> operation instanceof ObjectCall call
                                && call.answer().equals("yes"));
        };
    }

    @Override
    public CoordinationClaim claim() {
        return claim;
    }

    private CoordinationVerdict<?, ?> verdict() {
        return verdicts.get(decisive());
    }

    /** A witness for one size is one for all, even where larger ones need longer histories than were searched. */
    private int decisive() {
        return IntStream.range(0, verdicts.size())
                .filter(i -> verdicts.get(i) instanceof CoordinationVerdict.Needed)
                .max()
                .orElse(verdicts.size() - 1);
    }

    private Specification<?, ?> specification() {
        return kind.with(claim.promise(), sizes.get(decisive()));
    }

    @Override
    public boolean needsCoordination() {
        return verdict() instanceof CoordinationVerdict.Needed;
    }

    @Override
    public long histories() {
        return verdict().histories();
    }

    @Override
    public String summary() {
        return switch (verdict()) {
            case CoordinationVerdict.Needed<?, ?>(var _, var _) -> "needs coordination: " + witnessLengths();
            case CoordinationVerdict.Free<?, ?>(var reason) -> "needs none: " + reason;
            case CoordinationVerdict.NotFound<?, ?>(var upTo, var histories) ->
                "nothing found that needs coordination, up to " + upTo
                        + (kind.usualSize() == 0 ? "" : " with size " + sizes.getLast()) + " (" + histories
                        + " histories)" + stricter();
        };
    }

    private String witnessLengths() {
        var said = new ArrayList<String>();
        for (int i = 0; i < verdicts.size(); i++) {
            if (verdicts.get(i) instanceof CoordinationVerdict.Needed<?, ?>(var witness, var _)) {
                String operations =
                        said.isEmpty() ? enough(witness.size()) + " to show it" : String.valueOf(witness.size());
                said.add(operations + (verdicts.size() == 1 ? "" : " with size " + sizes.get(i)));
            }
        }
        return String.join(", ", said);
    }

    private static String enough(int operations) {
        return operations + (operations == 1 ? " operation is" : " operations are") + " enough";
    }

    /** Returns how many operations refute a slightly stronger claim, which indicates whether the bounds suffice. */
    private String stricter() {
        Optional<CoordinationClaim> stricter = claim.stricter();
        if (stricter.isEmpty()
                || !(search(stricter.get(), sizes.getLast()).run()
                        instanceof CoordinationVerdict.Needed<?, ?>(var witness, var _))) {
            return "";
        }
        String what = stricter.get().promise() == claim.promise()
                ? "without that mechanism"
                : "as " + stricter.get().promise().word();
        return "; " + what + " it would need coordination, as " + witness.size()
                + (witness.size() == 1 ? " operation shows" : " operations show");
    }

    private Optional<CoordinationWitness<?, ?>> found() {
        return verdict() instanceof CoordinationVerdict.Needed<?, ?>(var witness, var _)
                ? Optional.of(witness)
                : Optional.empty();
    }

    @Override
    public List<String> witness() {
        return found().stream()
                .flatMap(witness -> witness.history().events().stream().map(event -> String.valueOf(event.operation())))
                .toList();
    }

    @Override
    public List<String> explanation() {
        return found().map(WitnessDiagram::new).stream()
                .flatMap(diagram -> Stream.concat(diagram.text().lines(), Stream.of(diagram.sentence())))
                .toList();
    }

    @Override
    public Optional<String> svg() {
        return found().map(witness -> new WitnessDiagram(witness).svg());
    }

    @Override
    public List<String> actions() {
        return specification().operations().stream()
                .map(BuiltInFinding::action)
                .distinct()
                .toList();
    }

    @Override
    public List<Set<String>> placements() {
        Specification<?, ?> specification = specification();
        return claim.question() == CoordinationSearch.Question.COORDINATION
                        && !claim.isCoordinated()
                        && specification.operations().getFirst() instanceof ObjectCall
                ? CoordinationPlacement.of(specification, BuiltInFinding::action, claim.bounds(), progress)
                : List.of();
    }
}
