package io.headgate.history;

/**
 * An input addressed to one of many independent objects, such as the keys of a map. A history of many objects is
 * linearizable if and only if the history of each object is (Herlihy and Wing 1990, theorem 1), and many small searches
 * are much cheaper than one large search.
 *
 * @param key which object
 * @param input what was asked of it
 */
public record Keyed<K, I>(K key, I input) {
    @Override
    public String toString() {
        return key + ": " + input;
    }
}
