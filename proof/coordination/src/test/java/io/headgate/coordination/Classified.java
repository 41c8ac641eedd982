package io.headgate.coordination;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The claimed classification of a specification, and the result that a search must find.
 *
 * @param name as people speak of it
 * @param operations in the smallest witness; 0 if it needs no coordination
 * @param processes that do something in the plainest of these
 */
record Classified(String name, CoordinationSearch<?, ?> search, int operations, int processes) {
    private static final SearchBounds BOUNDS = new SearchBounds(4, 3);

    /** What is wrong with what was found; empty if nothing is. */
    String mistake() {
        return switch (search.run()) {
            case CoordinationVerdict.Needed<?, ?>(var witness, var _) ->
                witness.size() == operations && witness.history().processes() == processes
                        ? ""
                        : name + ": " + witness.size() + " operations of "
                                + witness.history().processes() + " processes (expected: " + operations + " of "
                                + processes + ")";
            case CoordinationVerdict.NotFound<?, ?>(var _, var histories) ->
                operations == 0 && histories > 5 ? "" : name + ": nothing in " + histories + " histories";
            case CoordinationVerdict.Free<?, ?> free -> name + ": " + free + " (expected: a search)";
        };
    }

    @Override
    public String toString() {
        return name;
    }

    static Classified needs(String name, Specification<?, ?> specification, int operations, int processes) {
        return of(name, specification, CoordinationSearch.Question.COORDINATION, operations, processes);
    }

    static Classified free(String name, Specification<?, ?> specification) {
        return needs(name, specification, 0, 0);
    }

    static <O, A> Classified of(
            String name,
            Specification<O, A> specification,
            CoordinationSearch.Question question,
            int operations,
            int processes) {
        return with(name, specification, CoordinationMechanism.none(), question, operations, processes);
    }

    static <O, A> Classified with(
            String name,
            Specification<O, A> specification,
            CoordinationMechanism<? super O> mechanism,
            CoordinationSearch.Question question,
            int operations,
            int processes) {
        // Three operations of a store with transactions are as many histories as four of most other things.
        SearchBounds bounds =
                specification.operations().getFirst() instanceof TwoKeyTransaction ? new SearchBounds(3, 2) : BOUNDS;
        return new Classified(
                name,
                new CoordinationSearch<>(specification, mechanism, question, bounds).evenIfProven(),
                operations,
                processes);
    }

    /** The examples of "Complete CALM". */
    static List<Classified> published() {
        return List.of(
                needs("register with one order", ConsistencyModel.SEQUENTIAL.of(StandardObjects.register(2)), 4, 2),
                free("causal register", ConsistencyModel.CAUSAL.of(StandardObjects.register(2))),
                needs("strict FIFO queue", ConsistencyModel.SEQUENTIAL.of(StandardObjects.queue(1)), 3, 2),
                free("causal FIFO queue", ConsistencyModel.CAUSAL.of(StandardObjects.queue(2))),
                free(
                        "growing set",
                        new StateGuarantee<>(StandardObjects.set(2, /* removes= */ false), "stays", Classified::grows)),
                free(
                        "growing counter",
                        new StateGuarantee<>(StandardObjects.growingCounter(), "only grows", (a, b) -> a <= b)),
                free("OR-set, as it is merged", Crdt.orSet(2).atLeast()),
                free("PN-counter, as it is merged", Crdt.pnCounter().atLeast()),
                free("LWW-register, as it is merged", Crdt.lwwRegister(2).atLeast()),
                needs("OR-set, as it is read", Crdt.orSet(2).exact(), 1, 1),
                needs("PN-counter, as it is read", Crdt.pnCounter().exact(), 1, 1),
                needs(
                        "counter with reset",
                        new StateGuarantee<>(StandardObjects.resetCounter(), "only grows", (a, b) -> a <= b),
                        2,
                        1),
                free("consistent cut", StandardSpecifications.cuts()),
                needs("atomic snapshot", ConsistencyModel.SEQUENTIAL.of(StandardObjects.snapshot(2)), 4, 2),
                free("read uncommitted", TwoKeyTransaction.readUncommitted()),
                free("read committed", TwoKeyTransaction.readCommitted()),
                free("read your writes", ConsistencyModel.SESSION.of(StandardObjects.register(2))),
                needs("serializability", ConsistencyModel.SEQUENTIAL.of(TwoKeyTransaction.store()), 2, 2),
                needs("write skew", InvariantSpecification.onCall(), 2, 2),
                needs("invariant that merging breaks", InvariantSpecification.account(), 2, 2),
                needs("consensus", ConsistencyModel.SEQUENTIAL.of(StandardObjects.consensus(2)), 2, 2),
                ledByOne("consensus where one decides", ConsistencyModel.SEQUENTIAL.of(StandardObjects.consensus(2))),
                needs("agreement on two values", StandardSpecifications.agreement(3, 2), 3, 2),
                needs("strong renaming", StandardSpecifications.numbers(2), 2, 2));
    }

    /** What follows from it for the likes of Headgate. */
    static List<Classified> derived() {
        return List.of(
                needs(
                        "what is not in a set",
                        new StateGuarantee<>(
                                StandardObjects.set(1, /* removes= */ true), "stays away", (a, b) -> grows(b, a)),
                        1,
                        1),
                needs("snapshot isolation without an invariant", TwoKeyTransaction.snapshotIsolation(), 2, 2),
                free("ids by process and count", StandardSpecifications.idsByProcess(4)),
                needs("limit for all", StandardSpecifications.limit(1), 2, 2),
                with(
                        "limit with shares",
                        StandardSpecifications.limit(3),
                        CoordinationMechanism.<ObjectCall>shares(
                                3, 3, call -> call.answer().equals("yes")),
                        CoordinationSearch.Question.COORDINATION,
                        0,
                        0),
                free(
                        "largest figure seen",
                        new StateGuarantee<>(StandardObjects.maximum(2), "only grows", (a, b) -> a <= b)),
                needs(
                        "that no figure is larger",
                        new StateGuarantee<>(StandardObjects.maximum(2), "stays", Object::equals),
                        1,
                        1),
                ledByOne("version of an ordered log", ConsistencyModel.LINEARIZABLE.of(StandardObjects.log(4))));
    }

    private static boolean grows(Set<String> earlier, Set<String> later) {
        return later.containsAll(earlier);
    }

    private static Classified ledByOne(String name, Specification<?, ?> specification) {
        return with(
                name, specification, CoordinationMechanism.leader(), CoordinationSearch.Question.COORDINATION, 0, 0);
    }

    /** The rows of docs/reference/coordination.md. */
    static String table() {
        return Stream.concat(
                        published().stream().map(each -> each.row(each.operations == 0 ? "free" : "needs it")),
                        derived().stream().map(each -> each.row("")))
                .collect(Collectors.joining());
    }

    private String row(String published) {
        CoordinationVerdict<?, ?> verdict = search.run();
        String found = verdict instanceof CoordinationVerdict.Needed<?, ?>(var witness, var _)
                ? "needs it | " + witness.size()
                : "nothing found | ";
        return "| " + name + " | " + published + " | " + found + " | " + verdict.histories() + " |\n";
    }

    /**
     * "That needs no coordination", said of what does. The smallest witnesses were worked out by hand before the search
     * ran on them.
     */
    static List<Classified> wrongClaims() {
        return List.of(
                // p writes a, q writes b, each then reads the other's value.
                claim(ConsistencyModel.SEQUENTIAL.of(StandardObjects.register(2)), 4, 2),
                // Each adds one and reads 1.
                claim(ConsistencyModel.SEQUENTIAL.of(StandardObjects.counter(3)), 4, 2),
                // Each puts a value and sees its own alone.
                claim(ConsistencyModel.SEQUENTIAL.of(StandardObjects.snapshot(2)), 4, 2),
                // One value is put, and taken twice.
                claim(ConsistencyModel.SEQUENTIAL.of(StandardObjects.queue(1)), 3, 2),
                // Two are told that they are first.
                claim(ConsistencyModel.SEQUENTIAL.of(StandardObjects.log(3)), 2, 2),
                claim(ConsistencyModel.SEQUENTIAL.of(StandardObjects.consensus(2)), 2, 2),
                claim(ConsistencyModel.SEQUENTIAL.of(StandardObjects.atMost(1)), 2, 2),
                // p takes both places that it knows of, q takes one.
                claim(ConsistencyModel.SEQUENTIAL.of(StandardObjects.atMost(2)), 3, 2),
                claim(ConsistencyModel.SEQUENTIAL.of(StandardObjects.lease()), 2, 2),
                claim(ConsistencyModel.SEQUENTIAL.of(StandardObjects.chosenNames(1)), 2, 2),
                // And in the order of time: something is done, and who comes later has not heard of it.
                claim(ConsistencyModel.LINEARIZABLE.of(StandardObjects.register(1)), 2, 2),
                claim(ConsistencyModel.LINEARIZABLE.of(StandardObjects.counter(2)), 2, 2),
                claim(ConsistencyModel.LINEARIZABLE.of(StandardObjects.snapshot(1)), 2, 2),
                claim(ConsistencyModel.LINEARIZABLE.of(StandardObjects.queue(1)), 2, 2),
                // Promises about the future.
                claim(new StateGuarantee<>(StandardObjects.growingCounter(), "is exact", Integer::equals), 1, 1),
                claim(
                        new StateGuarantee<>(StandardObjects.set(1, /* removes= */ false), "is exact", Object::equals),
                        1,
                        1),
                claim(new StateGuarantee<>(StandardObjects.resetCounter(), "is at least that", (a, b) -> a <= b), 2, 1),
                claim(
                        new StateGuarantee<>(
                                StandardObjects.set(1, /* removes= */ true), "stays in it", (a, b) -> b.containsAll(a)),
                        2,
                        1),
                claim(
                        new StateGuarantee<>(
                                StandardObjects.set(1, /* removes= */ false),
                                "lacks what it lacks",
                                (a, b) -> a.containsAll(b)),
                        1,
                        1),
                // What the last writer wrote is another value after the first write.
                claim(Crdt.lwwRegister(1).exact(), 1, 1),
                // Each reads what the other writes.
                claim(ConsistencyModel.SEQUENTIAL.of(TwoKeyTransaction.store()), 2, 2),
                claim(ConsistencyModel.LINEARIZABLE.of(TwoKeyTransaction.store()), 2, 2),
                // Both write one key.
                claim(TwoKeyTransaction.snapshotIsolation(), 2, 2),
                claim(InvariantSpecification.onCall(), 2, 2),
                claim(InvariantSpecification.account(), 2, 2),
                claim(InvariantSpecification.references(), 2, 2),
                // Two values may be chosen, and three are; one process may propose twice.
                claim(StandardSpecifications.agreement(3, 2), 3, 2),
                claim(StandardSpecifications.agreement(4, 3), 4, 2),
                // p lets two through, q one more.
                claim(StandardSpecifications.limit(2), 3, 2),
                // Both choose a; both get number 1.
                claim(StandardSpecifications.names(1), 2, 2),
                claim(StandardSpecifications.numbers(3), 2, 2),
                // Cut off from one another.
                cut(ConsistencyModel.SEQUENTIAL.of(StandardObjects.consensus(2)), 2, 2),
                cut(ConsistencyModel.SEQUENTIAL.of(StandardObjects.register(2)), 4, 2),
                // p has been told 1, q begins again with 0.
                cut(new StateGuarantee<>(StandardObjects.resetCounter(), "is at least that", (a, b) -> a <= b), 2, 2),
                cut(new StateGuarantee<>(StandardObjects.growingCounter(), "is exact", Integer::equals), 2, 2),
                // With a mechanism that is too little: both writes are known to both reads, which put them in two
                // orders.
                little("whose operations ask a majority", CoordinationMechanism.quorumReads(), 4, 2),
                // One writes; who reads later has not heard of it.
                little(
                        "that only the holder of a lease writes",
                        CoordinationMechanism.lease(ConsistencyModel.LINEARIZABLE.of(StandardObjects.register(2))),
                        2,
                        2));
    }

    private static Classified claim(Specification<?, ?> specification, int operations, int processes) {
        return needs(specification.name(), specification, operations, processes);
    }

    private static Classified cut(Specification<?, ?> specification, int operations, int processes) {
        return of(
                specification.name() + ", cut off",
                specification,
                CoordinationSearch.Question.PARTITION,
                operations,
                processes);
    }

    private static Classified little(
            String help, CoordinationMechanism<? super ObjectCall> mechanism, int operations, int processes) {
        return with(
                "a linearizable register " + help,
                ConsistencyModel.LINEARIZABLE.of(StandardObjects.register(2)),
                mechanism,
                CoordinationSearch.Question.COORDINATION,
                operations,
                processes);
    }
}
