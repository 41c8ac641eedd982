package io.headgate.drill.report;

/**
 * The result of checking, after a run, where one name server or node sends clients. Stored as JSON.
 *
 * @param server a node's name, or the address of a secondary or of one of the plan's {@code name-servers}
 * @param detail the observation, as a phrase that follows the server's name
 */
public record RoutingCheck(String server, Status status, String detail) {
    /** The state of a server's answers. */
    public enum Status {
        /** It was queried, and returned the expected answers. */
        CURRENT,
        /** It could not be queried, but its report in the store shows the change. */
        REPORTED,
        /** Neither a response nor a report shows whether it has the change. */
        UNKNOWN,
        /** Its response or its report contradicts the store. */
        STALE
    }

    /** Returns text such as {@code east-1 has not applied the drains of revision 4}. */
    public String describe() {
        return server + " " + detail;
    }
}
