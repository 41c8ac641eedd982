package io.headgate.sql.storage.transaction;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.store.AbortedException;
import io.headgate.store.CommitOutcome;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.Transaction;
import io.headgate.store.Unavailable;
import java.util.function.Supplier;

/** Translates the failures of the store to SQLSTATEs. */
public final class StoreErrors {
    private static final String RETRY = "The transaction might succeed if retried.";

    private StoreErrors() {}

    /** Runs work on the store, whose failures become {@link SqlException}s. */
    public static <T> T translating(Supplier<T> work) {
        try {
            return work.get();
        } catch (RefusedException refused) {
            throw of(refused);
        } catch (Unavailable unavailable) {
            throw of(unavailable);
        } catch (AbortedException _) {
            throw conflict();
        }
    }

    /** Commits, and sends the commit again while its outcome is unknown: the store applies it at most once. */
    static CommitOutcome commit(Transaction transaction) {
        CommitOutcome outcome = transaction.commit();
        for (int attempt = 1;
                attempt < SqlLimits.COMMIT_ATTEMPTS && outcome instanceof CommitOutcome.Unknown;
                attempt++) {
            outcome = transaction.commit();
        }
        return outcome;
    }

    /** Returns the revision of a commit, or throws. */
    static long requireCommitted(CommitOutcome outcome) {
        return switch (outcome) {
            case CommitOutcome.Committed(var revision) -> revision;
            case CommitOutcome.Conflict _ -> throw conflict();
            case CommitOutcome.TooOld _ -> throw tooOld();
            case CommitOutcome.Unknown(var _, var why) ->
                throw new SqlException(
                                SqlState.STATEMENT_COMPLETION_UNKNOWN,
                                "it is not known whether the transaction was committed: " + why)
                        .withHint("Check its rows before you run it again.");
        };
    }

    public static SqlException conflict() {
        return new SqlException(SqlState.SERIALIZATION_FAILURE, "could not serialize access due to concurrent update")
                .withHint(RETRY);
    }

    static SqlException tooOld() {
        return new SqlException(
                        SqlState.SERIALIZATION_FAILURE,
                        "could not serialize access: the transaction has been open for too long")
                .withHint(RETRY);
    }

    public static SqlException noStore() {
        return new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED, "this node has no store, so it has no tables of your own");
    }

    public static SqlException of(RefusedException refused) {
        return switch (refused.refusal()) {
            case Refusal.Compacted(var revision, var compacted) ->
                new SqlException(
                        SqlState.SNAPSHOT_TOO_OLD,
                        "revision " + revision + " has been compacted (expected: one after " + compacted + ")");
            case Refusal.FutureRevision(var revision, var current) ->
                new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "there is no revision " + revision + " yet (the newest: " + current + ")");
            case Refusal.NoSpace _ -> new SqlException(SqlState.DISK_FULL, "the store is full");
            case Refusal.TooLarge(var what, var size, var limit) ->
                new SqlException(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "the transaction is more than one commit can hold: " + what + ": " + size
                                + " (expected: at most " + limit + ")");
            case Refusal.Corrupt _ -> new SqlException(SqlState.DATA_CORRUPTED, "members of the store differ");
            case Refusal.Auth _ -> new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, "the store denied access");
            case Refusal.KeyNotFound _,
                    Refusal.LeaseNotFound _,
                    Refusal.LeaseExists _,
                    Refusal.LeaseTtl _,
                    Refusal.DuplicateKey _,
                    Refusal.NotANumber _ ->
                new SqlException(SqlState.SYSTEM_ERROR, "the store rejected a request: " + refused.getMessage());
        };
    }

    public static SqlException of(Unavailable unavailable) {
        if (unavailable.reason() == Unavailable.Reason.DENIED) {
            return new SqlException(
                    SqlState.INSUFFICIENT_PRIVILEGE, "the store denies this node access: " + unavailable.getMessage());
        }
        return new SqlException(SqlState.CANNOT_CONNECT_NOW, "the store does not answer: " + unavailable.getMessage());
    }
}
