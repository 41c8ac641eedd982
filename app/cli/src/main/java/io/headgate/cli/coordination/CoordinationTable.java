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
            "route a request or connection, answer a DNS query",
            "the last compiled snapshot",
            "continues; status shows the snapshot's age"),
    HEALTH(
            "determine an endpoint's health",
            "merging each node's numbered check results",
            "continues with the node's own checks"),
    FOLLOW_WRITER(
            "send traffic to a data store's writer",
            "the newest record from store, disk or gossip",
            "continues; an isolated site may miss a promotion"),
    START("start a node", "the node's saved configuration", "continues; a node that has never served waits"),
    TAIL("tail live requests", "polling each node directly", "continues; names the nodes that it cannot reach"),
    READ_STALE(
            "read the store at a revision, or without a quorum",
            "immutable versions of keys",
            "continues; the response may be stale and has its revision"),
    READ(
            "read the newest value",
            Needs.ORDER,
            "the leader confirming its leadership with a quorum",
            "only on the side with a quorum"),
    WRITE(
            "write to the store, commit a transaction, take a lease",
            Needs.COMMITMENT,
            "an entry of the replicated log",
            "only on the side with a quorum"),
    LOCK(
            "lock a row or table in SQL",
            Needs.ORDER,
            "a table in the leader's memory",
            "only on the side with a quorum; locks expire after 10 s"),
    CONFIGURE(
            "change the configuration, drain a site",
            Needs.COMMITMENT,
            "one transaction",
            "only on the side with a quorum; nodes keep serving"),
    ROLL_OUT(
            "advance or end a staged rollout",
            Needs.COMMITMENT,
            "one conditional transaction",
            "only on the side with a quorum; others revert after 10 s"),
    STEP_CANARY(
            "move a backend canary to its next step",
            Needs.COMMITMENT,
            "one conditional transaction",
            "only on the side with a quorum; others stay at their step"),
    SERVE_MAP(
            "serve a measured DNS map",
            "the node's copy of the last version",
            "continues, also after a restart; status shows it as stale"),
    PUBLISH_MAP(
            "publish, freeze or roll back a measured DNS map",
            Needs.COMMITMENT,
            "one conditional transaction",
            "only on the side with a quorum; nodes keep their version"),
    TRANSFER_ZONE(
            "transfer a zone, notify its secondaries",
            "the node's last version with a serial",
            "continues, also after a restart; signatures are renewed"),
    ASSIGN_SERIAL(
            "give a changed zone its next serial",
            Needs.COMMITMENT,
            "one conditional transaction",
            "only on the side with a quorum; others keep their version"),
    ADMIT(
            "admit a request under a global rate limit",
            "each node's leased share of the limit",
            "continues; after the lease expires, as the limit configures"),
    DIVIDE(
            "move a share of a global rate limit to another node",
            Needs.COMMITMENT,
            "a transaction, after the holder releases the share",
            "only on the side with a quorum; nodes keep their shares"),
    COUNT(
            "admit a request under a quota",
            "counts that are added to the store in batches",
            "continues with the known counts; the quota may be exceeded"),
    BAN(
            "ban or unban a key manually",
            Needs.COMMITMENT,
            "one transaction",
            "only on the side with a quorum; existing bans stay active"),
    SERVE_CACHED(
            "serve or store a cached response",
            "each node's own cache and its record of purges",
            "continues; the node may miss purges, and is named pending"),
    PURGE(
            "purge cached responses on all nodes",
            Needs.COMMITMENT,
            "one transaction, which each node acknowledges",
            "only on the side with a quorum; a node purges its own cache"),
    CLAIM_REFRESH(
            "refresh an OIDC session on only one node",
            Needs.COMMITMENT,
            "a transaction that claims the refresh",
            "each node refreshes alone; the user may have to log in again"),
    SCALE(
            "scale a pool, also from zero",
            Needs.COMMITMENT,
            "a decision written to the store before acting",
            "only on the side with a quorum; replica counts stay unchanged"),
    SERVE_CERTIFICATE(
            "serve a managed certificate",
            "the node's encrypted copy of the certificates",
            "continues, also after a restart, but without renewals"),
    ORDER_CERTIFICATE(
            "order, renew or revoke a certificate",
            Needs.COMMITMENT,
            "a leader that writes each step to the store",
            "only on the side with a quorum; another node takes over"),
    SIGN_ZONE(
            "sign DNS answers",
            "the node's encrypted copy of the zone's keys",
            "continues, also after a restart, but without rollovers"),
    ROLL_ZONE_KEYS(
            "generate, roll or import DNSSEC keys",
            Needs.COMMITMENT,
            "a conditional write of each step to the store",
            "only on the side with a quorum; a rollover waits"),
    RESUME_SESSION(
            "resume a TLS session, rotate ticket keys",
            "each node's own schedule of keys",
            "continues; after 1 to 2 hours, only for the node's sessions"),
    PUBLISH(
            "publish an event to an embedded topic",
            Needs.COMMITMENT,
            "an entry of the replicated log",
            "only on the side with a quorum; the publisher gets an error"),
    DELIVER(
            "deliver events to a subscriber",
            Needs.COMMITMENT,
            "a sender's lease in the event store",
            "only on the side with a quorum; other nodes take over"),
    RENEW_MACHINE(
            "renew a machine's cluster certificate",
            "any member's copy of the CA and the machines",
            "continues while the machine reaches one member"),
    ENROL(
            "join or remove a machine, rotate the CA",
            Needs.COMMITMENT,
            "one transaction",
            "only on the side with a quorum; machines keep their access"),
    REQUEST_CAPACITY(
            "scale a site up before a drill moves clients",
            Needs.COMMITMENT,
            "a request in the store, which expires",
            "only on the side with a quorum; no clients move"),
    DRILL(
            "run a planned or unplanned failover",
            Needs.COMMITMENT,
            "a write-ahead journal in the store",
            "only on the side with a quorum; another runner takes over");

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

        /** Returns whether the operation can complete while no other node is reachable. */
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
            case ROUTE,
                    START,
                    TAIL,
                    SERVE_CACHED,
                    SERVE_MAP,
                    SERVE_CERTIFICATE,
                    SIGN_ZONE,
                    RESUME_SESSION,
                    RENEW_MACHINE -> ConsistencyModel.CAUSAL.of(StandardObjects.register(2));
            case HEALTH ->
                new StateGuarantee<>(
                        StandardObjects.set(2, /* removes= */ false), "stays found", (a, b) -> b.containsAll(a));
            case READ_STALE ->
                new StateGuarantee<>(StandardObjects.growingCounter(), "stays readable", (a, b) -> a <= b);
            case FOLLOW_WRITER ->
                new StateGuarantee<>(StandardObjects.growingCounter(), "stays superseded", (a, b) -> a <= b);
            case TRANSFER_ZONE ->
                new StateGuarantee<>(StandardObjects.growingCounter(), "stays reached", (a, b) -> a <= b);
            case ASSIGN_SERIAL -> ConsistencyModel.SEQUENTIAL.of(StandardObjects.log(3));
            case COUNT -> new StateGuarantee<>(StandardObjects.growingCounter(), "stays used", (a, b) -> a <= b);
            case READ -> ConsistencyModel.LINEARIZABLE.of(StandardObjects.register(2));
            case WRITE,
                    LOCK,
                    DIVIDE,
                    BAN,
                    CLAIM_REFRESH,
                    SCALE,
                    ORDER_CERTIFICATE,
                    ROLL_ZONE_KEYS,
                    DELIVER,
                    ENROL,
                    REQUEST_CAPACITY,
                    DRILL -> ConsistencyModel.LINEARIZABLE.of(StandardObjects.lease());
            case CONFIGURE, ROLL_OUT, STEP_CANARY, PUBLISH_MAP, PURGE, PUBLISH ->
                ConsistencyModel.SEQUENTIAL.of(StandardObjects.log(3));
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

    /** Returns a description of the operation's behaviour while no other node is reachable. */
    String alone() {
        return alone;
    }
}
