package io.headgate.server.simulation;

import java.util.List;

/**
 * One transaction of a simulated client.
 *
 * @param idleMillis the time for which the client waits before {@code COMMIT}, with its locks
 * @param upset a fault at that moment, if the run may have faults
 */
record SqlRequest(SqlErrand errand, String isolation, int idleMillis, Upset upset) {
    /** A fault that is aimed at a transaction. The simulator's own faults seldom meet one that holds locks. */
    enum Upset {
        NONE,
        /** The store gets another leader, and so an empty lock table. */
        NEW_LEADER,
        /** The node crashes before the commit. */
        CRASH,
        /** The node crashes soon after a large transaction has become visible. */
        CRASH_IN_MERGE
    }

    static final String READ_COMMITTED = "read committed";
    static final String REPEATABLE_READ = "repeatable read";
    static final String SERIALIZABLE = "serializable";

    /** Returns whether it runs between {@code BEGIN} and {@code COMMIT}. A single statement need not. */
    boolean isInBlock() {
        return switch (errand) {
            case SqlErrand.Work _, SqlErrand.Widen _, SqlErrand.Transfer _, SqlErrand.Dequeue _, SqlErrand.Audit _ ->
                true;
            case SqlErrand.Migrate(List<String> statements) ->
                statements.stream().noneMatch(statement -> statement.contains("concurrently"));
            case SqlErrand.Enqueue _,
                    SqlErrand.Hire _,
                    SqlErrand.Rebadge _,
                    SqlErrand.Dismiss _,
                    SqlErrand.Give _,
                    SqlErrand.Take _ -> idleMillis > 0;
        };
    }
}
