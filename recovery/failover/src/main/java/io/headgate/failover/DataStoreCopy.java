package io.headgate.failover;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;

/** A disposable, writable copy of a site's data, which is served until it is closed. Thread-safe. */
public interface DataStoreCopy extends AutoCloseable {
    /** What the site had come to when it was copied. */
    ReplicationPosition position();

    /** Where it listens, as {@code HOST:PORT}. */
    String address();

    /** Variables by which the store's usual programs find the copy, such as {@code PGHOST}. No password. */
    SequencedMap<String, String> environment();

    /** In what it differs from the site, for people: what was left out so that it reaches nobody. */
    List<String> differences();

    /**
     * Turns a copy in a sandbox into a standby of a second copy, so that a failover can be rehearsed between them. Both
     * end with this one.
     *
     * @param from the site that the second copy stands for
     * @param to the site that this copy stands for
     * @param sourcePort a free port in the sandbox, for the second copy
     * @param entrance maps an address in the sandbox to one at which this process reaches it
     * @return empty if this kind of data store cannot do that
     */
    default Optional<DataStoreSpec> replicate(
            String from, String to, int sourcePort, UnaryOperator<InetSocketAddress> entrance) {
        return Optional.empty();
    }

    /** Ends it and removes its files. */
    @Override
    void close();
}
