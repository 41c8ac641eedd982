package io.headgate.failover.stores;

import io.headgate.failover.DataStore;
import io.headgate.failover.Epochs;
import io.headgate.failover.StoreSpec;
import io.headgate.failover.patroni.PatroniStore;
import io.headgate.failover.pgbouncer.PooledStore;
import io.headgate.failover.postgres.PostgresStore;
import io.headgate.store.Store;
import java.util.regex.Pattern;

/** Creates the {@link DataStore} implementation for a {@link StoreSpec}. Stateless. */
public final class DataStores {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    private DataStores() {}

    /**
     * Returns the data store that {@code spec} describes, without connecting to it.
     *
     * @param name the data store's name, such as {@code orders}; becomes part of keys and file names
     * @param store records which site accepts writes, and since which epoch; not closed with the result
     */
    public static DataStore open(String name, StoreSpec spec, Store store) {
        checkName(name);
        spec.sites().forEach(DataStores::checkName);
        var epochs = new Epochs(store, name);
        return switch (spec) {
            case StoreSpec.Postgres postgres ->
                PooledStore.of(new PostgresStore(name, postgres, epochs), postgres.poolers());
            case StoreSpec.Patroni patroni ->
                PooledStore.of(new PatroniStore(name, patroni, epochs), patroni.poolers());
            case StoreSpec.Headgate headgate -> new HeadgateStore(name, headgate, epochs);
            case StoreSpec.Commands commands -> new CommandStore(name, commands, epochs);
        };
    }

    /** Validates the name of a data store or site, which becomes part of keys and file names. */
    public static void checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("name: '" + name
                    + "' (expected: 1 to 63 letters, digits, dots, hyphens and underscores, a letter or digit first)");
        }
    }
}
