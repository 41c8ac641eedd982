package io.headgate.gossip;

/**
 * The version up to which a node's health observations are known.
 *
 * @param generation grows when the node starts anew, or forgets subjects; then its versions begin again
 * @param version of the last finding that is known, 0 for none
 */
record ObservationVersion(long generation, long version) {
    static final ObservationVersion NOTHING = new ObservationVersion(0, 0);

    boolean isBehind(ObservationVersion other) {
        return generation != other.generation ? generation < other.generation : version < other.version;
    }
}
