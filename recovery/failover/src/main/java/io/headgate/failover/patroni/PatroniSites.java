package io.headgate.failover.patroni;

import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.Waits;
import io.headgate.failover.postgres.PostgresCluster;
import io.headgate.failover.postgres.PostgresIdentity;
import io.headgate.failover.postgres.PostgresNode;
import io.headgate.failover.postgres.PostgresStatus;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** The sites of a data store under Patroni: their current members, by the REST API, and SQL access to those. */
record PatroniSites(DataStoreSpec.Patroni spec, PatroniApi api) {
    /** Returns the APIs that can describe or change a site: its own first, and in a single cluster all others. */
    List<URI> apis(String site) {
        List<URI> apis = new ArrayList<>(spec.members(site).values());
        if (!spec.hasStandbyCluster()) {
            others(site).forEach(other -> apis.addAll(spec.members(other).values()));
        }
        return apis;
    }

    List<String> others(String site) {
        return spec.sites().stream().filter(other -> !other.equals(site)).toList();
    }

    PatroniSite read(String site) {
        return PatroniSite.parse(site, spec.members(site).keySet(), api.get(apis(site), "/cluster"));
    }

    /** Returns empty if the site's cluster does not answer or lists none of its members. */
    Optional<PatroniSite> tryRead(String site) {
        try {
            return Optional.of(read(site)).filter(found -> !found.members().isEmpty());
        } catch (DataStoreException _) {
            return Optional.empty();
        }
    }

    JsonNode config(String site) {
        return api.get(apis(site), "/config");
    }

    /** SQL access to any member. */
    PostgresCluster sql() {
        return new PostgresCluster(List.of(), spec.login());
    }

    /** The members of all sites that answer. */
    PostgresCluster everyMember() {
        List<PostgresNode> nodes = spec.sites().stream()
                .flatMap(site -> tryRead(site).stream())
                .flatMap(site -> site.members().stream())
                .map(PatroniSite.Member::node)
                .toList();
        return new PostgresCluster(nodes, spec.login());
    }

    /** Returns the state of the member that represents a site; empty if it does not answer. */
    Optional<PostgresStatus> status(String site) {
        return tryRead(site).flatMap(found -> sql().tryStatus(found.node()));
    }

    boolean isPrimary(String site) {
        return status(site).filter(status -> !status.isStandby()).isPresent();
    }

    /** The same servers as a plain data store, for the readiness checks and rehearsal copies, which only read. */
    DataStoreSpec.Postgres asPostgres(List<String> sites) {
        var servers = new LinkedHashMap<String, PostgresServerSpec>();
        sites.forEach(site -> servers.put(site, read(site).node().server()));
        return new DataStoreSpec.Postgres(
                servers, spec.login(), spec.replication(), spec.copies(), /* guardLease= */ null);
    }

    /**
     * Verifies that the APIs and the servers belong to one PostgreSQL cluster, in the topology that the plan states.
     * What does not answer is left out.
     *
     * @throws DataStoreException {@link Kind#SETUP} if they do not
     */
    void verify() {
        var systems = new ConcurrentSkipListMap<String, String>();
        var scopes = new ConcurrentSkipListMap<String, Set<String>>();
        Waits.concurrently(PostgresCluster.QUERY_TIMEOUT, spec.sites(), site -> {
            Collection<URI> own = spec.members(site).values();
            JsonNode cluster = api.get(own, "/cluster");
            scopes.put(
                    site,
                    cluster.path("members").values().stream()
                            .map(member -> member.path("name").asString("") + " "
                                    + member.path("api_url").asString(""))
                            .collect(Collectors.toSet()));
            PostgresNode node = PatroniSite.parse(site, spec.members(site).keySet(), cluster)
                    .node();
            String system =
                    api.get(own, "/patroni").path("database_system_identifier").asString("");
            if (!system.isEmpty()) {
                systems.put("the API of " + site, system);
            }
            systems.put(node.name(), sql().query(node, PostgresIdentity::read).system());
        });
        if (Set.copyOf(systems.values()).size() > 1) {
            throw new DataStoreException(
                    Kind.SETUP,
                    "the members belong to different PostgreSQL clusters; their system identifiers are " + systems);
        }
        for (String site : scopes.keySet()) {
            for (String other : scopes.tailMap(site, /* inclusive= */ false).keySet()) {
                boolean isShared = !Collections.disjoint(
                        scopes.getOrDefault(site, Set.of()), scopes.getOrDefault(other, Set.of()));
                if (isShared == spec.hasStandbyCluster()) {
                    throw new DataStoreException(
                            Kind.SETUP,
                            site + " and " + other + " are "
                                    + (isShared ? "one Patroni cluster" : "separate Patroni clusters")
                                    + ". Set standby-cluster: " + !isShared + " in the plan.");
                }
            }
        }
    }
}
