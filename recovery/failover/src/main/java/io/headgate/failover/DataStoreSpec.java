package io.headgate.failover;

import io.headgate.etcd.EtcdClientTls;
import io.headgate.etcd.EtcdLogin;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Specifies the kind of a data store and how to reach it at each site. Immutable; validated on construction. */
public sealed interface DataStoreSpec {
    /** Where the data store is. */
    List<String> sites();

    /**
     * PostgreSQL with plain streaming replication.
     *
     * @param servers the server of each site that can become the primary
     * @param login a superuser; {@link PostgresLogin} lists what works with fewer privileges
     * @param replication the role with which servers copy from one another
     * @param copies the programs on this machine that make and serve rehearsal copies
     * @param guardLease how long a site that is cut off may continue, if a {@code PostgresFencingAgent} runs beside
     *     each server; otherwise null
     * @param standbys further standbys, which follow whichever server is the primary
     * @param relaxesSynchronous whether a promotion suspends {@code synchronous_standby_names} while commits would
     *     block
     * @param poolers are paused and repointed when the primary changes
     */
    record Postgres(
            SequencedMap<String, PostgresServerSpec> servers,
            PostgresLogin login,
            PostgresLogin replication,
            PostgresCopySettings copies,
            @Nullable Duration guardLease,
            List<Standby> standbys,
            boolean relaxesSynchronous,
            List<PgBouncerSpec> poolers)
            implements DataStoreSpec {
        /** A further standby. Its name differs from those of all sites and other standbys. */
        public record Standby(String name, String site, PostgresServerSpec server) {}

        private static final Duration LEAST_LEASE = Duration.ofSeconds(2);
        private static final Duration MOST_LEASE = Duration.ofMinutes(10);

        public Postgres {
            servers = ordered(servers);
            standbys = List.copyOf(standbys);
            poolers = List.copyOf(poolers);
            Set<String> names = new HashSet<>(servers.keySet());
            for (Standby standby : standbys) {
                if (!names.add(standby.name())) {
                    throw new IllegalArgumentException(
                            "standbys: the name " + standby.name() + " is already used by a site or another standby");
                }
            }
            if (guardLease != null && (guardLease.compareTo(LEAST_LEASE) < 0 || guardLease.compareTo(MOST_LEASE) > 0)) {
                throw new IllegalArgumentException("guardLease: " + guardLease + " (expected: 2s..10m)");
            }
        }

        /** One server at each site, and no pooler. */
        public Postgres(
                SequencedMap<String, PostgresServerSpec> servers,
                PostgresLogin login,
                PostgresLogin replication,
                PostgresCopySettings copies,
                @Nullable Duration guardLease) {
            this(
                    servers,
                    login,
                    replication,
                    copies,
                    guardLease,
                    List.of(),
                    /* relaxesSynchronous= */ false,
                    List.of());
        }

        @Override
        public List<String> sites() {
            return List.copyOf(servers.sequencedKeySet());
        }

        public PostgresServerSpec server(String site) {
            PostgresServerSpec server = servers.get(site);
            if (server == null) {
                throw unknown(site, sites());
            }
            return server;
        }
    }

    /**
     * PostgreSQL under Patroni. Headgate changes it only through Patroni's REST API.
     *
     * @param members the URL of each member's REST API, by site and then by the member's name in Patroni
     * @param hasStandbyCluster false if one cluster spans the sites; true if each site has its own, and all but one are
     *     standby clusters
     * @param login as in {@link Postgres}, for reading the state and for the checks after a run
     */
    record Patroni(
            SequencedMap<String, SequencedMap<String, URI>> members,
            boolean hasStandbyCluster,
            PatroniAccess access,
            PostgresLogin login,
            PostgresLogin replication,
            PostgresCopySettings copies,
            List<PgBouncerSpec> poolers)
            implements DataStoreSpec {
        public Patroni {
            var copy = new LinkedHashMap<String, SequencedMap<String, URI>>();
            members.forEach((site, its) -> {
                if (its.isEmpty()) {
                    throw new IllegalArgumentException(
                            "site " + site + " has no Patroni member (expected: NAME: http://HOST:8008)");
                }
                copy.put(site, ordered(its));
            });
            members = ordered(copy);
            poolers = List.copyOf(poolers);
        }

        @Override
        public List<String> sites() {
            return List.copyOf(members.sequencedKeySet());
        }

        public SequencedMap<String, URI> members(String site) {
            SequencedMap<String, URI> its = members.get(site);
            if (its == null) {
                throw unknown(site, sites());
            }
            return its;
        }
    }

    /**
     * Headgate's own store, or an etcd. It fails over by itself.
     *
     * @param endpoints where its members serve clients, by site
     * @param tls null for plain text
     * @param login null for none; moving the leader and taking a copy need the root role
     */
    record Headgate(
            SequencedMap<String, List<URI>> endpoints,
            @Nullable EtcdClientTls tls,
            @Nullable EtcdLogin login) implements DataStoreSpec {
        public Headgate {
            endpoints = ordered(endpoints);
            endpoints.forEach((site, there) -> {
                if (there.isEmpty()) {
                    throw new IllegalArgumentException(
                            "site " + site + " has no endpoint (expected: http://HOST:PORT)");
                }
            });
        }

        @Override
        public List<String> sites() {
            return List.copyOf(endpoints.sequencedKeySet());
        }
    }

    /**
     * Anything else, by a command for each action. {@link StoreCommandAction} says what a command is told and what it
     * answers.
     *
     * @param commands words of each command, which no shell reads; at least {@link StoreCommandAction#STANDING}
     * @param limits how long each may take; {@link #LIMIT} where none is given
     * @param isGuarded as {@link DataStore#isGuarded}
     */
    record Commands(
            List<String> sites,
            Map<StoreCommandAction, List<String>> commands,
            Map<StoreCommandAction, Duration> limits,
            boolean isGuarded)
            implements DataStoreSpec {
        /** How long a command may take. */
        public static final Duration LIMIT = Duration.ofMinutes(1);

        public Commands {
            sites = List.copyOf(sites);
            commands = Map.copyOf(commands);
            limits = Map.copyOf(limits);
            if (sites.isEmpty()) {
                throw new IllegalArgumentException("sites: at least one site is required");
            }
            if (!commands.containsKey(StoreCommandAction.STANDING)) {
                throw new IllegalArgumentException("commands: the " + StoreCommandAction.STANDING.word()
                        + " command is required. It reports the role of a site.");
            }
            commands.forEach((action, words) -> {
                if (words.isEmpty()) {
                    throw new IllegalArgumentException(
                            "the " + action.word() + " command is empty (expected: a program and its arguments)");
                }
            });
        }
    }

    private static <V> SequencedMap<String, V> ordered(SequencedMap<String, V> bySite) {
        if (bySite.isEmpty()) {
            throw new IllegalArgumentException("sites: at least one site is required");
        }
        return Collections.unmodifiableSequencedMap(new LinkedHashMap<>(bySite));
    }

    /** Nobody is at this site. */
    static IllegalArgumentException unknown(String site, List<String> sites) {
        return new IllegalArgumentException("unknown site " + site + " (expected: " + String.join(", ", sites) + ")");
    }
}
