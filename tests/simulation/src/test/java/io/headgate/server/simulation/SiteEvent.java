package io.headgate.server.simulation;

/**
 * A fault or an operator's action in a {@link FailoverScenario}.
 *
 * @param afterMillis the time since the previous event began
 * @param forMillis the duration of a fault or of an operator's drain
 */
record SiteEvent(int afterMillis, Kind kind, String site, int forMillis) {
    enum Kind {
        /** The site neither reaches nor hears the other sites. Clients still reach it. */
        SILENCE,
        CUT_INBOUND,
        CUT_OUTBOUND,
        /** Only the link between the two other sites is cut. */
        CUT_BETWEEN_OTHERS,
        CUT_STORE,
        CUT_GOSSIP,
        POWER_OFF,
        /** The site's first machine, with its store member and database, is off. */
        MACHINE_OFF,
        /** The site's machines restart, and then cannot reach the store. */
        RESTART_WITHOUT_STORE,
        DEAD_ENDPOINTS,
        /** The operator applies a revision that the site's nodes reject, and later corrects it. */
        REJECTED_REVISION,
        /** The site's first node restarts, and cannot activate any configuration. */
        NO_LISTENERS,
        /** A copy of each of the site's nodes starts at another gossip address. */
        CLONE,
        /** The site's nodes restart with their data directories from before the first event. Members keep theirs. */
        OLD_SNAPSHOT,
        /** The wall clock of the site's first machine is ahead; at the witness, also the operator's. One at a time. */
        CLOCK_AHEAD,
        CLOCK_BEHIND,
        OPERATOR_DRAIN,
        /** A failover or failback away from the writer's site, whichever that is. */
        PLANNED_RUN,
        /** A disaster run that gives up the writer's site, whether that has failed or not. */
        DISASTER_RUN,
        /** The operator confirms the writer in a new generation. */
        SET_WRITER
    }
}
