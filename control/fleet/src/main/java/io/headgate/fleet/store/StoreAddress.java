package io.headgate.fleet.store;

import io.headgate.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The address of a store and the means to connect to it. {@code toString} describes it for operators. */
public interface StoreAddress {
    /** The timeout of a request that has no reason for another. */
    Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Returns a handle once a member responds. Closing it ends its own watches and leases.
     *
     * @param timeout the limit for this call, and for each request of the handle
     * @throws IOException if a TLS file is unusable
     * @throws io.headgate.store.Unavailable if no member responds, or the login fails
     */
    Store connect(Duration timeout) throws IOException;

    /** Queries the members for why there is no leader, which may take seconds. Null if there is one, or if unknown. */
    default @Nullable String leaderless() {
        return null;
    }

    /** Returns the times by which the members' clocks are ahead of this machine's. Omits the silent ones. Blocks. */
    default List<Duration> memberClocks(Duration timeout) {
        return List.of();
    }
}
