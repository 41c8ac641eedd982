package io.headgate.drill.draft;

import io.headgate.balance.WriterTie;
import io.headgate.configuration.datastore.DataStoreConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.ties.WriterTies;
import io.headgate.failover.postgres.PostgresDiscovery.Cluster;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Connects the stores of a draft plan with the configuration's {@code data-stores}. Confined to one thread. */
record TieDraft(Configuration configuration, SiteAddresses addresses) {
    private List<String> declared() {
        return configuration.all(ObjectKind.DATA_STORES).stream()
                .map(DataStoreConfig::name)
                .toList();
    }

    /** Returns the sites, starting with the initial writers. */
    List<String> writersFirst(List<String> sites) {
        return Stream.concat(
                        configuration.all(ObjectKind.DATA_STORES).stream().map(DataStoreConfig::initialWriter),
                        sites.stream())
                .distinct()
                .toList();
    }

    /** Returns the configuration's name for a cluster: the one that its servers' pool follows, or the only one. */
    Optional<String> storeName(Cluster cluster, int clusters) {
        List<String> declared = declared();
        return configuration.pools().stream()
                .filter(pool -> pool.endpoints().stream()
                        .anyMatch(endpoint ->
                                cluster.servers().stream().anyMatch(server -> addresses.isAt(server, endpoint))))
                .flatMap(pool -> followedOverTcp(pool).stream())
                .findFirst()
                .or(() -> clusters == 1 && declared.size() == 1 ? Optional.of(declared.getFirst()) : Optional.empty());
    }

    /** Returns whether a pool presumably leads to the servers of a data store that the plan lacks. */
    boolean standsForMissingStore(PoolConfig pool, List<String> stores) {
        return followedOverTcp(pool).filter(name -> !stores.contains(name)).isPresent();
    }

    /** Returns the data store that a pool follows, if a layer 4 listener uses the pool. */
    private Optional<String> followedOverTcp(PoolConfig pool) {
        return Optional.ofNullable(pool.follows())
                .filter(_ -> configuration.listeners().stream()
                        .anyMatch(listener -> listener instanceof ListenerConfig.Layer4 layer4
                                && layer4.pools().contains(pool.name())))
                .map(WriterTie::dataStore);
    }

    private String discoveryOption(String store) {
        return configuration.pools().stream()
                .filter(pool -> followedOverTcp(pool).filter(store::equals).isPresent())
                .flatMap(pool -> pool.endpoints().stream())
                .filter(endpoint -> !endpoint.address().isSocket())
                .map(endpoint -> "`--postgres postgresql://USER@" + endpoint.address() + "/DATABASE`")
                .findFirst()
                .orElse("`--postgres`");
    }

    /** Writes comments with what the plan or the configuration lacks for traffic to follow the writer. */
    void write(DraftYaml yaml, List<String> stores, String from) {
        List<String> declared = declared();
        for (String name : declared) {
            if (!stores.contains(name)) {
                yaml.blank();
                yaml.todo(
                        0,
                        "Traffic that follows " + name
                                + " moves only if this plan fences and promotes a store of that name. Add it under"
                                + " `stores`, or run `headgate drill new` again with " + discoveryOption(name) + ".");
            }
        }
        var ties = new WriterTies(configuration);
        List<HostConfig> untied = configuration.hosts().stream()
                .filter(host -> ties.dataStores(host).isEmpty()
                        && !ties.untiedPools(host).isEmpty())
                .toList();
        if (stores.isEmpty() || untied.isEmpty()) {
            return;
        }
        yaml.blank();
        yaml.todo(0, "Add these keys to the proxy's configuration, so that writes never reach a former primary:");
        String follows = "follows: " + DraftYaml.scalar(stores.getFirst());
        section(
                yaml,
                "data-stores",
                stores.stream().filter(name -> !declared.contains(name)).toList(),
                "initial-writer: " + DraftYaml.scalar(from));
        section(
                yaml,
                "hosts",
                untied.stream()
                        .filter(host -> !host.routes().isEmpty())
                        .map(host -> host.pattern().toString())
                        .toList(),
                follows);
        section(
                yaml,
                "pools",
                untied.stream()
                        .flatMap(host -> host.pools().stream())
                        .distinct()
                        .toList(),
                follows);
    }

    private static void section(DraftYaml yaml, String key, List<String> names, String setting) {
        if (!names.isEmpty()) {
            yaml.line(0, "#   " + key + ":");
            names.forEach(name -> yaml.line(0, "#     " + DraftYaml.scalar(name) + ": { " + setting + " }"));
        }
    }
}
