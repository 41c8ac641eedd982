package io.headgate.coordination;

import java.util.List;
import java.util.function.BiPredicate;

/** The predefined specifications, under the names by which a design file refers to them. */
public enum NamedSpecification {
    REGISTER("register", "a read-write register", 2),
    QUEUE("queue", "a FIFO queue that delivers each value once", 1),
    LOG("log", "a log of numbered entries", 3),
    CONSENSUS("consensus", "agreement on one of several proposals", 2),
    AGREEMENT("agreement", "k-set agreement among k + 1 proposals", 2),
    SEATS("seats", "a fixed capacity that rejects only when full", 1),
    LIMIT("limit", "an upper bound that may reject at any time", 1),
    SHARES("shares", "a limit that is divided into fixed shares", 2),
    LEASE("lease", "an exclusive lease", 0),
    CHOSEN_NAMES("chosen-names", "unique names that users choose", 1),
    NAMES("names", "unique names, chosen or assigned", 1),
    NUMBERS("numbers", "unique numbers from a bounded range", 2),
    IDS("ids", "new ids, made of a process and its count", 4),
    SNAPSHOT("snapshot", "an atomic snapshot of all processes", 2),
    CUT("cut", "a causally consistent cut", 0),
    TRANSACTIONS("transactions", "a store with transactions over two keys", 0),
    COUNTER("counter", "a sum that only grows", 0),
    COUNTER_WITH_RESET("counter-with-reset", "a counter that can be reset", 0),
    MAXIMUM("maximum", "the largest value seen", 2),
    SET("set", "elements that are only added", 2),
    SET_WITH_REMOVAL("set-with-removal", "elements that are added and removed", 1),
    PN_COUNTER("pn-counter", "a CRDT: a sum that goes up and down", 0),
    OR_SET("or-set", "a CRDT: elements that are added, and removed once observed", 1),
    LWW_REGISTER("lww-register", "a CRDT: a value of which the last write wins", 2),
    ACCOUNT("account", "a balance that is never below 0", 0),
    REFERENCES("references", "foreign keys that never dangle", 0),
    ON_CALL("on-call", "two people, of whom at least one stays on call", 0);

    /** A sum above that does not come up in a history that anybody searches. */
    private static final int MOST_READ = 6;

    private final String word;
    private final String meaning;
    private final int usualSize;

    NamedSpecification(String word, String meaning, int usualSize) {
        this.word = word;
        this.meaning = meaning;
        this.usualSize = usualSize;
    }

    public String word() {
        return word;
    }

    /** For people who look for one. */
    public String meaning() {
        return meaning;
    }

    /** How many values, places or names it has unless somebody says more; 0 if it has no size. */
    public int usualSize() {
        return usualSize;
    }

    /** Whether its size counts places, so that a witness for few is one for many: all but these are taken before. */
    public boolean hasPlaces() {
        return switch (this) {
            case SEATS, LIMIT, SHARES, NUMBERS -> true;
            default -> false;
        };
    }

    /** How many it can have in a search. */
    public int mostSize() {
        return hasPlaces()
                ? Integer.MAX_VALUE
                : this == AGREEMENT ? StandardObjects.MOST_VALUES - 1 : StandardObjects.MOST_VALUES;
    }

    /** What it can promise, strictest first. */
    public List<NamedGuarantee> promises() {
        return switch (this) {
            case REGISTER, QUEUE, LOG, CONSENSUS, SEATS, LEASE, CHOSEN_NAMES, SNAPSHOT ->
                List.of(
                        NamedGuarantee.LINEARIZABLE,
                        NamedGuarantee.SEQUENTIAL,
                        NamedGuarantee.CAUSAL,
                        NamedGuarantee.SESSION,
                        NamedGuarantee.EVENTUAL);
            case COUNTER ->
                List.of(
                        NamedGuarantee.LINEARIZABLE,
                        NamedGuarantee.SEQUENTIAL,
                        NamedGuarantee.CAUSAL,
                        NamedGuarantee.SESSION,
                        NamedGuarantee.EVENTUAL,
                        NamedGuarantee.EXACT,
                        NamedGuarantee.AT_LEAST);
            case TRANSACTIONS ->
                List.of(
                        NamedGuarantee.STRICT_SERIALIZABLE,
                        NamedGuarantee.SERIALIZABLE,
                        NamedGuarantee.SNAPSHOT_ISOLATION,
                        NamedGuarantee.CAUSAL,
                        NamedGuarantee.READ_COMMITTED,
                        NamedGuarantee.READ_UNCOMMITTED);
            case COUNTER_WITH_RESET, MAXIMUM, SET, SET_WITH_REMOVAL, PN_COUNTER, OR_SET, LWW_REGISTER ->
                List.of(NamedGuarantee.EXACT, NamedGuarantee.AT_LEAST);
            case AGREEMENT, LIMIT, SHARES, NAMES, NUMBERS, IDS, CUT, ACCOUNT, REFERENCES, ON_CALL ->
                List.of(NamedGuarantee.ITS_OWN);
        };
    }

    /** What it promises unless somebody says otherwise. */
    public NamedGuarantee usualPromise() {
        return promises().contains(NamedGuarantee.AT_LEAST)
                ? NamedGuarantee.AT_LEAST
                : promises().getFirst();
    }

    /**
     * The specification.
     *
     * @param promise one of {@link #promises()}
     * @param size as {@link #usualSize}
     * @throws IllegalArgumentException if it cannot promise that
     */
    public Specification<?, ?> with(NamedGuarantee promise, int size) {
        if (!promises().contains(promise)) {
            throw new IllegalArgumentException(promise.word() + " (expected: "
                    + String.join(
                            ", ", promises().stream().map(NamedGuarantee::word).toList())
                    + ")");
        }
        return switch (this) {
            case REGISTER -> answers(promise, StandardObjects.register(size));
            case QUEUE -> answers(promise, StandardObjects.queue(size));
            case LOG -> answers(promise, StandardObjects.log(size));
            case CONSENSUS -> answers(promise, StandardObjects.consensus(size));
            case AGREEMENT -> StandardSpecifications.agreement(size + 1, size);
            case SEATS -> answers(promise, StandardObjects.atMost(size));
            case LIMIT -> StandardSpecifications.limit(size);
            case SHARES -> StandardSpecifications.shares(size);
            case LEASE -> answers(promise, StandardObjects.lease());
            case CHOSEN_NAMES -> answers(promise, StandardObjects.chosenNames(size));
            case NAMES -> StandardSpecifications.names(size);
            case NUMBERS -> StandardSpecifications.numbers(size);
            case IDS -> StandardSpecifications.idsByProcess(size);
            case SNAPSHOT -> answers(promise, StandardObjects.snapshot(size));
            case CUT -> StandardSpecifications.cuts();
            case TRANSACTIONS -> isolated(promise);
            case COUNTER ->
                promise == NamedGuarantee.AT_LEAST || promise == NamedGuarantee.EXACT
                        ? states(promise, StandardObjects.growingCounter(), (a, b) -> a <= b)
                        : answers(promise, StandardObjects.counter(MOST_READ));
            case COUNTER_WITH_RESET -> states(promise, StandardObjects.resetCounter(), (a, b) -> a <= b);
            case MAXIMUM -> states(promise, StandardObjects.maximum(size), (a, b) -> a <= b);
            case SET -> states(promise, StandardObjects.set(size, /* removes= */ false), (a, b) -> b.containsAll(a));
            case SET_WITH_REMOVAL ->
                states(promise, StandardObjects.set(size, /* removes= */ true), (a, b) -> b.containsAll(a));
            case PN_COUNTER -> merged(promise, Crdt.pnCounter());
            case OR_SET -> merged(promise, Crdt.orSet(size));
            case LWW_REGISTER -> merged(promise, Crdt.lwwRegister(size));
            case ACCOUNT -> InvariantSpecification.account();
            case REFERENCES -> InvariantSpecification.references();
            case ON_CALL -> InvariantSpecification.onCall();
        };
    }

    private static <S, O> Specification<O, ?> answers(NamedGuarantee promise, SequentialObject<S, O> object) {
        return ConsistencyModel.valueOf(promise.name()).of(object);
    }

    private static Specification<?, ?> isolated(NamedGuarantee promise) {
        return switch (promise) {
            case STRICT_SERIALIZABLE -> ConsistencyModel.LINEARIZABLE.of(TwoKeyTransaction.store());
            case SERIALIZABLE -> ConsistencyModel.SEQUENTIAL.of(TwoKeyTransaction.store());
            case SNAPSHOT_ISOLATION -> TwoKeyTransaction.snapshotIsolation();
            case READ_COMMITTED -> TwoKeyTransaction.readCommitted();
            case READ_UNCOMMITTED -> TwoKeyTransaction.readUncommitted();
            case LINEARIZABLE, SEQUENTIAL, CAUSAL, SESSION, EVENTUAL, EXACT, AT_LEAST, ITS_OWN ->
                answers(promise, TwoKeyTransaction.store());
        };
    }

    private static <S> Specification<?, ?> states(
            NamedGuarantee promise, SequentialObject<S, ObjectCall> object, BiPredicate<S, S> grows) {
        return promise == NamedGuarantee.EXACT
                ? new StateGuarantee<>(object, "is exact", Object::equals)
                : new StateGuarantee<>(object, "only grows", grows);
    }

    private static Specification<?, ?> merged(NamedGuarantee promise, Crdt<?, ?> crdt) {
        return promise == NamedGuarantee.EXACT ? crdt.exact() : crdt.atLeast();
    }
}
