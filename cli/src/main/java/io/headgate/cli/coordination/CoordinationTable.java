package io.headgate.cli.coordination;

import io.headgate.coordination.ConsistencyModel;
import io.headgate.coordination.CoordinationSearch;
import io.headgate.coordination.CoordinationVerdict;
import io.headgate.coordination.SearchBounds;
import io.headgate.coordination.Specification;
import io.headgate.coordination.StandardObjects;
import io.headgate.coordination.StandardSpecifications;
import io.headgate.coordination.StateGuarantee;
import org.jspecify.annotations.Nullable;

/**
 * Lists every external operation, whether it needs coordination, and how it behaves when no peer is reachable. The need
 * is computed from the operation's specification. {@code headgate coordination} prints the table, and a test runs each
 * operation with every other process unreachable.
 *
 * <p>Source: Hellerstein, "What Is Coordination, Really?". An operation needs coordination if there is an admissible
 * answer that something which happens elsewhere could contradict.
 */
public enum CoordinationTable {
    ROUTE(
            "route a request or a connection, answer DNS",
            "the last compiled snapshot",
            "goes on; status says how old the snapshot is"),
    HEALTH(
            "judge an endpoint's health",
            "each node's own numbered findings, merged",
            "goes on by what the node finds itself"),
    START("start a node", "the configuration that the node kept", "goes on; a node that has never served waits"),
    READ_STALE(
            "read the store at a revision, or without a quorum",
            "versions of keys are never overwritten",
            "goes on; the answer may be old, and says its revision"),
    READ(
            "read the newest value",
            Needs.ORDER,
            "the leader asks a majority whether it still leads",
            "on the side with a majority only"),
    WRITE(
            "write to the store, commit a transaction, take a lease",
            Needs.COMMITMENT,
            "an entry of the replicated log",
            "on the side with a majority only"),
    CONFIGURE(
            "change the configuration, drain a site",
            Needs.COMMITMENT,
            "one transaction",
            "on the side with a majority only; nodes serve what they have"),
    ADMIT(
            "admit a request within a limit that nodes share",
            "each node's own part of the limit, under a lease",
            "goes on; when the lease has ended, as the limit says"),
    DIVIDE(
            "give a part of a shared limit to another node",
            Needs.COMMITMENT,
            "a transaction, once its holder has let it go",
            "on the side with a majority only; nodes keep what they have"),
    SCALE(
            "change how many replicas a pool has, or wake it",
            Needs.COMMITMENT,
            "an order in the store, written before it is done",
            "on the side with a majority only; sizes stay as they are"),
    DRILL(
            "carry out a failover, planned or not",
            Needs.COMMITMENT,
            "a journal in the store, written before it is done",
            "on the side with a majority only; another runner goes on");

    /** How much an operation asks of the others. */
    public enum Needs {
        /** Whatever happens elsewhere, the answer stays right. */
        NOTHING("nothing"),
        /** The answer has to come after all that anyone was told of. */
        ORDER("order"),
        /** The answer rules others out for ever. */
        COMMITMENT("commitment");

        private final String word;

        Needs(String word) {
            this.word = word;
        }

        String word() {
            return word;
        }

        /** Whether it can be done with nobody else in reach. */
        public boolean goesOnAlone() {
            return this == NOTHING;
        }
    }

    /** As far as a search goes for each row. What needs coordination here shows it with two operations. */
    private static final SearchBounds BOUNDS = new SearchBounds(4, 3);

    private final String operation;
    private final @Nullable Needs reason;
    private final String how;
    private final String alone;

    /** Something whose model needs no coordination. */
    CoordinationTable(String operation, String how, String alone) {
        this(operation, null, how, alone);
    }

    CoordinationTable(String operation, @Nullable Needs reason, String how, String alone) {
        this.operation = operation;
        this.reason = reason;
        this.how = how;
        this.alone = alone;
    }

    String operation() {
        return operation;
    }

    /** What it promises, as far as coordination goes; whether it needs any follows from this. */
    Specification<?, ?> model() {
        return switch (this) {
            case ROUTE, START -> ConsistencyModel.CAUSAL.of(StandardObjects.register(2));
            case HEALTH ->
                new StateGuarantee<>(
                        StandardObjects.set(2, /* removes= */ false), "stays found", (a, b) -> b.containsAll(a));
            case READ_STALE ->
                new StateGuarantee<>(StandardObjects.growingCounter(), "stays readable", (a, b) -> a <= b);
            case READ -> ConsistencyModel.LINEARIZABLE.of(StandardObjects.register(2));
            case WRITE, DIVIDE, SCALE, DRILL -> ConsistencyModel.LINEARIZABLE.of(StandardObjects.lease());
            case CONFIGURE -> ConsistencyModel.SEQUENTIAL.of(StandardObjects.log(3));
            case ADMIT -> StandardSpecifications.shares(2);
        };
    }

    /**
     * Found out from the model; a row only says what kind of coordination it is.
     *
     * @throws IllegalStateException if the row says why it needs coordination and its model needs none, or the reverse
     */
    public Needs needs() {
        boolean isNeeded = CoordinationSearch.of(model(), BOUNDS) instanceof CoordinationVerdict.Needed;
        if (isNeeded != (reason != null)) {
            throw new IllegalStateException(operation + ": " + model().name() + " needs "
                    + (isNeeded ? "coordination" : "none") + " (expected: " + (isNeeded ? "none" : reason) + ")");
        }
        return reason == null ? Needs.NOTHING : reason;
    }

    /** By what it is achieved. */
    String how() {
        return how;
    }

    /** What happens when nobody else can be reached. */
    String alone() {
        return alone;
    }
}
