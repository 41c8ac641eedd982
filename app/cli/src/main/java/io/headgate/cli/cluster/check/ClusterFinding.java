package io.headgate.cli.cluster.check;

import java.util.List;

/**
 * One result of a check. Its JSON fields have the names of those of {@code drill ready}.
 *
 * @param id the check; stable, so that scripts can match on it
 * @param subject the object that it is about, such as {@code sites.east}
 * @param expected what to do; empty if the check has passed
 */
record ClusterFinding(String id, Level severity, String subject, String message, String expected) {
    /** The result, the best first. */
    enum Level {
        PASSED,
        /** The check could not be made. */
        UNKNOWN,
        WARNING,
        /** There is an outage or an open door, or one failure would cause an outage or lose data. */
        CRITICAL
    }

    static ClusterFinding passed(String id, String subject, String message) {
        return new ClusterFinding(id, Level.PASSED, subject, message, "");
    }

    static ClusterFinding unknown(String id, String subject, String message, String fix) {
        return new ClusterFinding(id, Level.UNKNOWN, subject, message, fix);
    }

    static ClusterFinding warning(String id, String subject, String message, String fix) {
        return new ClusterFinding(id, Level.WARNING, subject, message, fix);
    }

    static ClusterFinding critical(String id, String subject, String message, String fix) {
        return new ClusterFinding(id, Level.CRITICAL, subject, message, fix);
    }

    /** Returns the findings of a check or, if there are none, that it has passed. */
    static List<ClusterFinding> orPassed(List<ClusterFinding> found, String id, String subject, String message) {
        return found.isEmpty() ? List.of(passed(id, subject, message)) : found;
    }
}
