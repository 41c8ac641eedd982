package io.headgate.failover.stores;

import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.FailoverLedger;
import io.headgate.failover.patroni.PatroniDataStore;
import io.headgate.failover.pgbouncer.PgBouncerDataStore;
import io.headgate.failover.postgres.PostgresDataStore;
import io.headgate.store.Store;
import java.util.regex.Pattern;

/** Creates the {@link DataStore} implementation for a {@link DataStoreSpec}. Stateless. */
public final class DataStores {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    private DataStores() {}

    /**
     * Returns the data store that {@code spec} describes, without connecting to it.
     *
     * @param name the data store's name, such as {@code orders}; becomes part of keys and file names
     * @param store records which site accepts writes, and since which epoch; not closed with the result
     */
    public static DataStore open(String name, DataStoreSpec spec, Store store) {
        checkName(name);
        spec.sites().forEach(DataStores::checkName);
        var epochs = new FailoverLedger(store, name);
        return switch (spec) {
            case DataStoreSpec.Postgres postgres ->
                PgBouncerDataStore.of(new PostgresDataStore(name, postgres, epochs), postgres.poolers());
            case DataStoreSpec.Patroni patroni ->
                PgBouncerDataStore.of(new PatroniDataStore(name, patroni, epochs), patroni.poolers());
            case DataStoreSpec.Headgate headgate -> new QuorumDataStore(name, headgate, epochs);
            case DataStoreSpec.Commands commands -> new CommandDataStore(name, commands, epochs);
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
