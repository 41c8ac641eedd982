package io.headgate.server.simulation;

import io.headgate.history.Access;
import java.util.List;
import java.util.Set;

/** A SQL operation that a client requests from a node. Each runs in one transaction. */
sealed interface SqlErrand {
    /**
     * Reads some lists, and appends to some in the given order.
     *
     * @param isScan reads all of them by scans instead
     */
    record Work(Set<Integer> reads, List<Integer> appends, boolean isScan) implements SqlErrand {}

    /** Appends to many lists, and makes their rows too wide for one commit. */
    record Widen() implements SqlErrand {}

    /** Locks two accounts in this order, and writes balances that the client has computed. */
    record Transfer(int from, int to, int amount) implements SqlErrand {}

    /** Adds a job to the queue. */
    record Enqueue() implements SqlErrand {}

    /** Runs the first job that is neither done nor locked. */
    record Dequeue() implements SqlErrand {}

    /** Adds an owner with a unique badge. */
    record Hire(int owner, int badge) implements SqlErrand {}

    /** Changes an owner's badge. */
    record Rebadge(int owner, int badge) implements SqlErrand {}

    /** Removes an owner, which must own nothing. */
    record Dismiss(int owner) implements SqlErrand {}

    /** Gives a thing to an owner, which must exist. */
    record Give(int owner) implements SqlErrand {}

    /** Takes all things of an owner away. */
    record Take(int owner) implements SqlErrand {}

    /** Changes the schema. */
    record Migrate(List<String> statements) implements SqlErrand {}

    /** Checks every constraint and invariant, and compares indexes with their tables. */
    record Audit() implements SqlErrand {}

    /** Returns its appends to lists. */
    default List<Access> appends(long value) {
        List<Integer> lists = switch (this) {
            case Work work -> work.appends;
            case Widen _ -> SqlStatements.UPDATED_LISTS;
            default -> List.of();
        };
        return lists.stream().map(list -> Access.append(key(list), value)).toList();
    }

    /** Returns whether it takes locks in another order than the rest. Every deadlock has such a transaction. */
    default boolean breaksLockOrder() {
        return switch (this) {
            case Work work ->
                !work.appends.equals(work.appends.stream().sorted().toList());
            case Transfer transfer -> transfer.from > transfer.to;
            // Its row comes before its badges, and it waits for a new badge while it holds the old one.
            case Rebadge _ -> true;
            // These lock whole tables, which the others use in any order.
            case Migrate _, Widen _ -> true;
            case Enqueue _, Dequeue _, Hire _, Dismiss _, Give _, Take _, Audit _ -> false;
        };
    }

    /** Returns a list's key in the history. */
    static String key(int list) {
        return "list" + list;
    }
}
