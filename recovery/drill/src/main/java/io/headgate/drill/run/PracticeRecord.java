package io.headgate.drill.run;

/**
 * The record of a plan's most recent scheduled partial failover. Stored as JSON.
 *
 * @param due when that had to begin, in ISO 8601: each time is practised once
 * @param until when the clients come back by themselves
 * @param node that has moved them
 * @param ending what came of it; empty: it goes on
 */
public record PracticeRecord(String plan, String due, String until, String node, String ending) {
    public PracticeRecord ended(String how) {
        return new PracticeRecord(plan, due, until, node, how);
    }
}
