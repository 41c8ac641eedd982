package io.headgate.console.data;

import io.headgate.configuration.model.Configuration;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.sql.session.SqlEngine;
import io.headgate.store.Store;
import io.headgate.systables.SystemTableDefinition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that its console reads, besides the admin API. Any thread may use them.
 *
 * @param node the node's name in system tables
 * @param file its configuration file or node file
 * @param configuration supplies the active configuration; null before the first
 * @param peers supplies the running nodes, as the store has last reported them
 * @param fleetTables returns the per-node system tables with the rows of all nodes that respond within a timeout
 * @param ownTables supplies the same tables with this node's rows only
 * @param sql supplies the SQL engine, which it may have to create
 * @param store null if the configuration is a file
 */
public record ConsoleSources(
        String node,
        Path file,
        Supplier<@Nullable Configuration> configuration,
        Supplier<List<NodeReport>> peers,
        Function<Duration, List<SystemTableDefinition>> fleetTables,
        Supplier<List<SystemTableDefinition>> ownTables,
        Supplier<SqlEngine> sql,
        @Nullable SharedStore store,
        boolean isKubernetes) {

    /** The store of a fleet: a client that stays open, and the settings for connections to single members. */
    public record SharedStore(Store client, StoreConnectionSettings members) {}
}
