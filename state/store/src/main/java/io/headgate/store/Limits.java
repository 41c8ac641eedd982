package io.headgate.store;

import java.time.Duration;

/** The limits on client requests to the store, each with its reason. Where etcd has a default, the limit equals it. */
public final class Limits {
    /** Bytes of one request by default: etcd's {@code --max-request-bytes}. */
    public static final int MAX_REQUEST_BYTES = 3 * 512 * 1024;

    /** The highest {@code --max-request-bytes}: etcd's recommended maximum, which fits a log entry and a peer frame. */
    public static final int REQUEST_BYTES_CEILING = 10 << 20;

    /** Compares, and operations of either side, of one etcd transaction by default: etcd's {@code --max-txn-ops}. */
    public static final int MAX_TXN_OPERATIONS = 128;

    /** The highest {@code --max-txn-ops}. A transaction as a whole is also bound by {@link #MAX_COMMAND_OPERATIONS}. */
    public static final int TXN_OPERATIONS_CEILING = 16_384;

    /** Bytes of one command in the log: the largest request, and what its encoding may add. */
    public static final int MAX_COMMAND_BYTES = REQUEST_BYTES_CEILING + 512 * 1024;

    /**
     * Operations and compares of one command, nested ones too: applying it should take some ten milliseconds at most.
     */
    public static final int MAX_COMMAND_OPERATIONS = 20_000;

    /** Transactions in transactions: the stack of a decoding thread is finite. */
    public static final int MAX_TXN_DEPTH = 32;

    /**
     * Writes of one commit: all of them are one revision, and applying it should take some ten milliseconds at most.
     */
    public static final int MAX_COMMIT_WRITES = 10_000;

    /** Intervals that a transaction has read; a {@link ReadSet} merges neighbours beyond it. */
    public static final int MAX_READ_INTERVALS = 1_024;

    /** Keys of one transaction that are checked as if they were written: as many as may be. */
    public static final int MAX_PROMOTED_KEYS = MAX_COMMIT_WRITES;

    /** Leases there may be: a grant beyond it is refused. About 200 MB of them. */
    public static final int MAX_LEASES = 1_000_000;

    /**
     * Shortest time to live; a shorter one is raised to it. A lease must outlive a change of leaders: etcd's is 2 s.
     */
    public static final long MIN_LEASE_TTL_SECONDS = 2;

    /** Longest time to live, as in etcd. */
    public static final long MAX_LEASE_TTL_SECONDS = 9_000_000_000L;

    /** Outcomes of transactions that are remembered, for commits that are sent again. About 12 MB of them. */
    public static final int MAX_OUTCOMES = 100_000;

    /** How long they are remembered, by the log's time: longer than any client goes on asking. */
    public static final Duration OUTCOME_LIFE = Duration.ofMinutes(5);

    /** Alarms there may be: some for each member of the largest cluster, and for members that have been. */
    public static final int MAX_ALARMS = 1_024;

    /** The name in {@link Refusal.TooLarge} of the limit on the keys and values that one request returns. */
    public static final String RESPONSE_BYTES = "bytes of the response";

    private Limits() {}
}
