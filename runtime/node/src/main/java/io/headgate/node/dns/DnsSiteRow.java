package io.headgate.node.dns;

/**
 * The state of a DNS host at one of its sites.
 *
 * @param state {@code up}, {@code down}, {@code draining} or {@code drained}
 * @param reason the health of its endpoints at that site
 */
public record DnsSiteRow(String host, String site, String state, String reason) {
    public static final String UP = "up";
    static final String DOWN = "down";
    static final String DRAINING = "draining";
    static final String DRAINED = "drained";

    /** Whether the site is draining or drained. */
    boolean isDrained() {
        return state.equals(DRAINING) || state.equals(DRAINED);
    }
}
