package io.headgate.failover.patroni;

import io.headgate.failover.ExternalProgram;
import io.headgate.failover.Waits;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * One Patroni cluster that spans the sites. Its leader key allows one primary, and a switchover demotes and promotes in
 * one operation, without loss.
 */
record PatroniSingleCluster(PatroniSites sites) implements PatroniTopology {
    /** Patroni acts on a request within two HA loops. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

    @Override
    public String demote(String site) {
        return site + " accepts writes until Patroni switches over";
    }

    /** Patroni rejects a request while the candidate is restarting or the old leader's key has not expired. */
    @Override
    public void promote(String site) {
        var last = new AtomicReference<>("");
        BooleanSupplier isPrimary = () -> sites.isPrimary(site);
        Waits.require(
                TIMEOUT,
                () -> {
                    if (!isPrimary.getAsBoolean()) {
                        sites.tryRead(site)
                                .filter(found -> !found.hasLeader())
                                .map(this::request)
                                .ifPresent(last::set);
                    }
                    return Waits.until(RETRY_PAUSE, isPrimary);
                },
                () -> "Patroni has not made " + site + " the primary" + ExternalProgram.after(last.get()));
    }

    /** A failover can lose writes, so it is only for a cluster without a leader. */
    private String request(PatroniSite target) {
        ObjectNode body = PatroniApi.object().put("candidate", target.best().name());
        if (!target.leader().isEmpty()) {
            body.put("leader", target.leader());
        }
        String path = target.leader().isEmpty() ? "/failover" : "/switchover";
        return path + ": "
                + sites.api()
                        .change(sites.apis(target.site()), "POST", path, body)
                        .message();
    }

    @Override
    public void settle(String site) {
        Waits.until(SETTLE_TIMEOUT, () -> sites.isPrimary(site));
    }

    @Override
    public void follow(String site, String primary) {
        // Every member follows the leader.
    }
}
