package io.headgate.failover.patroni;

import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.Waits;
import io.headgate.failover.postgres.PostgresStatus;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A Patroni cluster at each site. The {@code standby_cluster} section of a cluster's dynamic configuration makes it a
 * standby, and removing the section promotes it. Nothing but Headgate keeps two of them from being primaries.
 */
record PatroniStandbyClusters(PatroniSites sites) implements PatroniTopology {
    private static final String SECTION = "standby_cluster";

    /** Holds the section while it is removed or changed, so that settings such as {@code restore_command} return. */
    private static final String SAVED = "headgate_standby_cluster";

    /**
     * Before version 4.1, Patroni demotes a cluster with an immediate shutdown. The demoted leader recovers all its WAL
     * and restarts as a standby, and the other site fetches the rest from it. With several hosts in its section, that
     * site would connect only to a writable server, so it is pinned to the leader first.
     */
    @Override
    public String demote(String site) {
        PostgresServerSpec leader = sites.read(site).node().server();
        List<String> others = sites.others(site);
        for (String other : others) {
            JsonNode config = sites.config(other);
            if (config.path(SECTION).path("host").asString("").contains(",")) {
                ObjectNode patch = saving(config);
                patch.putObject(SECTION).put("host", leader.host()).put("port", leader.port());
                sites.api().patchConfig(sites.apis(other), patch);
            }
        }
        becomeStandby(site, others.getFirst());
        Waits.require(
                TIMEOUT,
                () -> sites.status(site).filter(PostgresStatus::isStandby).isPresent(),
                () -> "Patroni has not demoted " + site);
        return site + " is a standby cluster";
    }

    private static ObjectNode saving(JsonNode config) {
        ObjectNode patch = PatroniApi.object();
        return config.has(SAVED) || !config.has(SECTION) ? patch : patch.set(SAVED, config.path(SECTION));
    }

    private void becomeStandby(String site, String upstream) {
        JsonNode config = sites.config(site);
        if (config.has(SECTION) && !config.has(SAVED)) {
            return;
        }
        JsonNode section = config.has(SAVED) ? config.path(SAVED) : sectionFor(sites.read(upstream));
        sites.api()
                .patchConfig(
                        sites.apis(site),
                        PatroniApi.object().set(SECTION, section).putNull(SAVED));
    }

    /** The section has one port for all hosts. */
    private static JsonNode sectionFor(PatroniSite upstream) {
        PostgresServerSpec leader = upstream.node().server();
        String hosts = upstream.members().stream()
                .map(member -> member.node().server())
                .filter(server -> server.port() == leader.port())
                .map(PostgresServerSpec::host)
                .collect(Collectors.joining(","));
        return PatroniApi.object().put("host", hosts).put("port", leader.port());
    }

    @Override
    public void promote(String site) {
        JsonNode config = sites.config(site);
        if (config.has(SECTION)) {
            sites.api().patchConfig(sites.apis(site), saving(config).putNull(SECTION));
        }
        awaitPrimary(site);
    }

    @Override
    public void settle(String site) {
        if (!sites.config(site).has(SECTION)) {
            awaitPrimary(site);
        }
    }

    private void awaitPrimary(String site) {
        Waits.require(TIMEOUT, () -> sites.isPrimary(site), () -> "Patroni has not promoted " + site);
    }

    @Override
    public void follow(String site, String primary) {
        becomeStandby(site, primary);
    }
}
