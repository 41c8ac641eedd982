package io.headgate.store;

/**
 * A request for lock modes on one resource. The client defines the modes as bits, and their conflicts must be
 * symmetric. Not a stable API.
 *
 * @param resource at most {@link #MAX_RESOURCE_BYTES}
 * @param modes the bits that a grant adds to those of the owner
 * @param conflicts the bits that no other owner may hold
 * @param isFair whether it also yields to earlier waiters for one of {@code conflicts}. An owner joins the queue ahead
 *     of the first waiter that it already blocks.
 */
public record LockItem(Bytes resource, int modes, int conflicts, boolean isFair) {
    /** Bounds the size of a call. A client hashes longer names. */
    public static final int MAX_RESOURCE_BYTES = 128;

    public LockItem {
        if (resource.size() > MAX_RESOURCE_BYTES) {
            throw new IllegalArgumentException(
                    "resource: " + resource.size() + " bytes (expected: at most " + MAX_RESOURCE_BYTES + ")");
        }
    }
}
