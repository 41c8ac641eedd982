package io.headgate.sql;

import io.headgate.store.CommitOutcome;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;

/** What the store says, as clients of PostgreSQL know it. */
final class StoreRefusals {
    private StoreRefusals() {}

    /** @throws SqlRefused if this is no commit */
    static void check(CommitOutcome outcome) {
        switch (outcome) {
            case CommitOutcome.Committed _ -> {}
            case CommitOutcome.Conflict _ ->
                throw new SqlRefused(
                        SqlState.SERIALIZATION_FAILURE,
                        "could not serialize access due to concurrent update",
                        0,
                        "The transaction might succeed if retried.");
            case CommitOutcome.TooOld _ -> throw tooOld();
            case CommitOutcome.Unknown(var _, var why) ->
                throw new SqlRefused(
                        SqlState.COMMIT_UNKNOWN,
                        "it is not known whether the transaction was committed: " + why,
                        0,
                        "Look at its rows before you run it again.");
        }
    }

    /** What the transaction has read, or is to read, is forgotten. */
    static SqlRefused tooOld() {
        return new SqlRefused(
                SqlState.SERIALIZATION_FAILURE,
                "could not serialize access: the transaction has been open for too long",
                0,
                "The transaction might succeed if retried.");
    }

    static SqlRefused of(RefusedException refused) {
        return switch (refused.refusal()) {
            case Refusal.Compacted(var revision, var compacted) ->
                new SqlRefused(
                        SqlState.SNAPSHOT_TOO_OLD,
                        "revision " + revision + " is forgotten (known: those after " + compacted + ")");
            case Refusal.FutureRevision(var revision, var current) ->
                new SqlRefused(
                        SqlState.INVALID_PARAMETER,
                        "there is no revision " + revision + " yet (the newest: " + current + ")");
            case Refusal.NoSpace _ -> new SqlRefused(SqlState.DISK_FULL, "the store is full");
            case Refusal.TooLarge(var what, var size, var limit) ->
                new SqlRefused(
                        SqlState.PROGRAM_LIMIT,
                        "the transaction is more than one commit can hold: " + what + ": " + size
                                + " (expected: at most " + limit + ")");
            case Refusal.Corrupt _ -> new SqlRefused(SqlState.DATA_CORRUPTED, "members of the store differ");
            case Refusal.KeyNotFound _, Refusal.LeaseNotFound _, Refusal.LeaseExists _, Refusal.LeaseTtl _ ->
                new SqlRefused(SqlState.INTERNAL, "the store refused: " + refused.getMessage());
            case Refusal.Auth _ -> new SqlRefused(SqlState.INSUFFICIENT_PRIVILEGE, "the store denied access");
            case Refusal.DuplicateKey _, Refusal.NotANumber _ ->
                new SqlRefused(SqlState.INTERNAL, "the store refused: " + refused.getMessage());
        };
    }

    static SqlRefused of(Unavailable unavailable) {
        if (unavailable.reason() == Unavailable.Reason.DENIED) {
            return new SqlRefused(
                    SqlState.INSUFFICIENT_PRIVILEGE, "the store denies this node access: " + unavailable.getMessage());
        }
        return new SqlRefused(SqlState.CANNOT_CONNECT_NOW, "the store does not answer: " + unavailable.getMessage());
    }
}
