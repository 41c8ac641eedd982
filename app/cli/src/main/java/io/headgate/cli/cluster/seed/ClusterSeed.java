package io.headgate.cli.cluster.seed;

import io.headgate.store.Keyspace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The data with which a cluster starts. Confined to one thread, which calls the methods in this order. */
public interface ClusterSeed {
    /** Returns the file with the sealing keys of the data, or null if the cluster gets a new key. */
    @Nullable
    Path sealingKeys();

    /**
     * Fills an empty store, which may also stay empty.
     *
     * @param scratch a private directory for temporary files
     * @return a digest of the data
     */
    String fill(Keyspace target, Path scratch) throws IOException, InterruptedException;

    /**
     * Checks and adapts the data, once the store is running.
     *
     * @return what the node file needs besides the entries that every member has
     * @throws ConfigRejectedException if the configuration cannot be shared
     */
    NodeFileEntries adapt(StagedStore store) throws IOException, InterruptedException;

    /** Returns the sentences that tell the operator what was taken over, and what is left to do. */
    List<String> report();
}
