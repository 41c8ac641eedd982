package io.headgate.failover.postgres;

import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.PostgresServerSpec;
import java.net.InetSocketAddress;
import java.util.Optional;

/** A data store whose clients speak PostgreSQL's protocol, so that a connection pooler can be pointed at it. */
public interface PostgresBackedStore extends DataStore {
    /** Returns the server that is the site's primary, or would become it. */
    PostgresServerSpec server(String site);

    /** Returns whether the site answers as a primary. Unlike {@link #standing}, it does not wait for a lost machine. */
    boolean isPrimary(String site);

    @Override
    default boolean needsRejoinAfterRollback() {
        return true;
    }

    @Override
    default Optional<InetSocketAddress> clientAddress(String site) {
        try {
            return Optional.of(site)
                    .filter(sites()::contains)
                    .map(this::server)
                    .map(server -> InetSocketAddress.createUnresolved(server.internalHost(), server.internalPort()));
        } catch (DataStoreException _) {
            return Optional.empty();
        }
    }
}
