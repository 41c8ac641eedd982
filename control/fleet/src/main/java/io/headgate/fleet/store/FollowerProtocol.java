package io.headgate.fleet.store;

import io.headgate.store.Store;
import java.io.IOException;

/** One feature's use of the store, as run by a {@link StoreFollower}. Confined to the follower's thread. */
@FunctionalInterface
public interface FollowerProtocol {
    /** Begins a session. The follower closes the store and the watches when that ends, or if this throws. */
    Session open(Store store, StoreWatches watches) throws IOException, InterruptedException;

    /** Returns whether the feature needs a session now. Wake the follower when that changes. */
    default boolean isNeeded() {
        return true;
    }

    /** Receives a failure, unless the session {@link Session#survives} it. The follower retries after a backoff. */
    default void failed(Throwable failure) {}

    /** The state that lasts from one connection until the next failure, such as a lease. */
    @FunctionalInterface
    interface Session extends AutoCloseable {
        /**
         * Exchanges state with the store, after a wake-up or a tick.
         *
         * @param isPoll whether to read even what no watch has reported as changed; true at first and after a failure
         */
        void sync(boolean isPoll) throws IOException, InterruptedException;

        /** Returns false to be replaced by a new session. Checked before each {@link #sync} except the first. */
        default boolean isLive() {
            return true;
        }

        /** Returns whether this session continues after a failure of {@link #sync}, which is reported either way. */
        default boolean survives(Throwable failure) {
            return false;
        }

        /**
         * Returns whether this session continues for a few attempts if the store is too slow for a request, which then
         * had no effect. New sessions on every node would add to the overload.
         */
        default boolean toleratesOverload() {
            return false;
        }

        /** Called before {@link #close} if the follower is closing, or if the session is no longer needed. */
        default void leave() {}

        @Override
        default void close() {}
    }
}
