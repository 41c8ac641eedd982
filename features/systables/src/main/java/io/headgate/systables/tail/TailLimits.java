package io.headgate.systables.tail;

import java.time.Duration;

/** The bounds of the request tail. */
public final class TailLimits {
    /** A session or capture ends this long after its last poll. It covers a few polls that wait for a silent node. */
    public static final Duration LEASE = Duration.ofSeconds(10);

    /** The rows of an ended session stay this long, for a viewer who has paused. */
    public static final Duration RETENTION = Duration.ofMinutes(15);

    /** The sessions of one node's viewers, including the ended ones whose rows are kept. */
    public static final int SESSIONS = 16;

    /** The captures on one node, for the viewers of all nodes. Each adds a filter test to every request. */
    public static final int CAPTURES = 32;

    /** The requests of one poll, from all nodes together. */
    public static final int POLL_REQUESTS = 200;

    /** The latest requests that a session keeps. */
    public static final int KEPT_REQUESTS = 300;

    /** The length of a text that a client may have chosen. */
    static final int TEXT_CHARS = 512;

    private TailLimits() {}
}
