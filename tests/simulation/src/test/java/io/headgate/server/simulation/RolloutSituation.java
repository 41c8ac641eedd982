package io.headgate.server.simulation;

/** The rare situations that a campaign of {@link RolloutScenario} must reach. */
enum RolloutSituation {
    TRAP("a process is killed or stalled at a store request"),
    PROMOTER_KILLED("the leader is killed within a promotion"),
    PROMOTER_DEPOSED("the leader loses its lease within a promotion"),
    ORPHAN("a candidate remains although no rollout runs"),
    RIVAL("a change is rejected because a rollout runs"),
    EXPIRY("a node withdraws a candidate that the store has not confirmed"),
    RESTART("a node restarts after it has served a candidate"),
    FALLBACK("a node leaves a candidate for an earlier revision than its newest"),
    CONTROL("a node returns to the stable revision as a control"),
    ALARM("an alarm rolls a change back"),
    REJECTION("a node's rejection rolls a change back"),
    LOST_CANARY("a lost or restarted node rolls a change back"),
    CONFLICT("a later revision aborts a rollout"),
    OVERRIDE("an emergency aborts a rollout"),
    REBASE("a candidate is promoted on top of a later revision");

    final String words;

    RolloutSituation(String words) {
        this.words = words;
    }
}
