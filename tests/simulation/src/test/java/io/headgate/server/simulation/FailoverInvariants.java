package io.headgate.server.simulation;

import io.headgate.certificates.model.IssuedCertificate;
import io.headgate.fleet.config.DrainOwner;
import io.headgate.fleet.leader.SiteFailoverController;
import io.headgate.server.simulation.FailoverWorld.Channel;
import io.headgate.writer.WriterRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Judges a {@link FailoverScenario} by the true state of its world. Confined to the run's thread.
 *
 * <p>No node can know the present. An invariant that depends on detecting a failure therefore applies once its premise
 * has held for a stated time, and only after the simulator's own faults, which the world cannot see.
 */
final class FailoverInvariants {
    static final String FOLLOWS_PROMOTION = "a node that knows of a promotion sends no tied traffic to the old writer";
    static final String ONE_WRITER = "with fencing agents there are never two writers";
    static final String WRITER_IS_SPARED = "an agent does not stop the recorded writer while a quorum can answer";
    static final String NO_HARM = "automation does not drain a working site in favour of one that does not work";
    static final String ANSWERS_WORK = "a name server prefers a working site that no person has drained";
    static final String DRAIN_LASTS = "a disaster's drain is never ended automatically";

    static final String VALID_CERTIFICATE = "a node whose clock is right serves only valid certificates";
    static final String OUTVOTED = "a node finds that its clock is wrong";
    static final String REJECTED = "a serving node rejects a revision";
    static final String TWO_WRITERS = "without agents there are two writers";
    static final String LEASE_ENDS = "an agent stops a writer that has lost the store";

    /** The ten seconds of a report's lease, a polling period and a store timeout, rounded up. */
    private static final Duration DETECTION = Duration.ofSeconds(20);

    /** Detection by gossip, and the ten seconds of {@code dns.rise}. */
    private static final Duration DNS_CONVERGENCE = Duration.ofSeconds(30);

    private final FailoverWorld world;
    private final Set<String> violated = new HashSet<>();
    private final Map<String, Long> trueSinceNanos = new HashMap<>();

    // By node; they outlive its restarts.
    private final Map<String, WriterRecord> received = new HashMap<>();
    private final Map<String, Long> readRevisions = new HashMap<>();

    /** The recorded writer; null from the moment that a run may have fenced it. */
    private @Nullable String writer = "east";

    /** The site that a disaster run has drained, until a run may have undrained it. */
    private @Nullable String abandoned;

    private long abandonedRevision;

    FailoverInvariants(FailoverWorld world) {
        this.world = world;
    }

    private void track(String premise, boolean holds) {
        if (holds && world.areFaultsKnown()) {
            trueSinceNanos.putIfAbsent(premise, world.nowNanos());
        } else {
            trueSinceNanos.remove(premise);
        }
    }

    private boolean hasHeld(String premise, Duration time) {
        return world.nowNanos() - trueSinceNanos.getOrDefault(premise, world.nowNanos()) >= time.toNanos();
    }

    /** Updates the premises. Called periodically, and after each change of the faults. */
    void sample() {
        for (String site : FailoverWorld.SITES) {
            track("works " + site, world.works(site));
            track("fails " + site, !world.works(site));
            track("writer " + site, site.equals(writer));
            for (int member : FailoverWorld.MEMBERS) {
                track(
                        "quorum " + site + member,
                        !world.site(member).equals(site)
                                && world.machine(member) != null
                                && world.reachesDatabase(site, site)
                                && world.connects(Channel.STORE, site, world.site(member)));
            }
        }
        track("connected", world.connects(Channel.GOSSIP, "east", "west"));
    }

    void restarted(String node) {
        trueSinceNanos.remove("serves " + node);
    }

    /** Notes that a node has lost the records and revisions that it had received. */
    void restored(String node) {
        received.remove(node);
        readRevisions.remove(node);
    }

    void fencing(String site) {
        if (site.equals(writer)) {
            writer = null;
            sample();
        }
    }

    void recorded(String site) {
        writer = site;
    }

    void agentStops(String site) {
        world.log("the agent stops the primary at " + site);
        Duration lease = SimulatedFencingAgent.LEASE;
        boolean hadQuorum =
                FailoverWorld.MEMBERS.stream().anyMatch(member -> hasHeld("quorum " + site + member, lease));
        require(!(hadQuorum && hasHeld("writer " + site, lease)), WRITER_IS_SPARED, site);
        world.probes().sometimes(site.equals(writer), LEASE_ENDS);
    }

    void automationActed(FailoverNode node, SiteFailoverController.Decision decision) {
        world.log(node.name() + ": " + decision.words());
        world.probes().reachable(decision.isDrained() ? FrontWorld.LOST : FrontWorld.BACK);
        require(!(decision.isDrained() && worksAlone(decision.site(), DETECTION)), NO_HARM, decision.site());
    }

    private boolean worksAlone(String site, Duration time) {
        return hasHeld("works " + site, time) && hasHeld("fails " + FailoverWorld.other(site), time);
    }

    /** Notes a record that reached a node. The order is independent of {@link WriterRecord#isNewerThan}. */
    void received(FailoverNode node, WriterRecord record) {
        received.merge(node.name(), record, (old, next) -> Arrays.compare(rank(old), rank(next)) < 0 ? next : old);
    }

    private static long[] rank(WriterRecord record) {
        return new long[] {record.generation(), record.epoch(), record.site() == null ? 0 : 1};
    }

    /** Notes a revision that a serving node has activated or rejected. */
    void read(FailoverNode node, long revision) {
        readRevisions.merge(node.name(), revision, Math::max);
    }

    /** Notes the site that a disaster has drained as of a revision, or null when a run may undrain it. */
    void abandoned(@Nullable String site, long revision) {
        abandoned = site;
        abandonedRevision = revision;
    }

    /** Called after every event of the simulator. */
    void checkWriters() {
        if (world.acceptsWrites("east") && world.acceptsWrites("west")) {
            require(!world.isGuarded, ONE_WRITER, "east and west");
            world.probes().reachable(TWO_WRITERS);
        }
    }

    /** Queries a serving node's name server and proxy for every host. */
    void checkRouting(FailoverNode node) {
        track("serves " + node.name(), /* holds= */ true);
        WriterRecord known = received.get(node.name());
        String expected = known == null ? "east" : known.site();
        for (String host : FailoverFiles.HOSTS) {
            String answer = node.dataPlane().resolve(host);
            if (host.equals(FailoverFiles.UNTIED)) {
                checkUntied(node, answer);
            } else {
                require(expected == null || answer.equals(expected), FOLLOWS_PROMOTION, node.name());
                node.dataPlane()
                        .forward(host)
                        .ifPresent(site -> require(site.equals(expected), FOLLOWS_PROMOTION, node.name()));
            }
        }
    }

    /** Checks the certificate that a node serves against the true time. */
    void checkCertificate(FailoverNode node, Instant now) {
        world.probes().sometimes(node.isOutvoted(), OUTVOTED);
        if (node.hasHadOnlyTheRightTime()) {
            node.certificate()
                    .ifPresent(served -> require(
                            isValid(served, now),
                            VALID_CERTIFICATE,
                            node.name() + " at " + now + ": " + served.notBefore() + " to " + served.notAfter()));
        }
    }

    static boolean isValid(IssuedCertificate certificate, Instant now) {
        return !now.isBefore(certificate.notBefore()) && now.isBefore(certificate.notAfter());
    }

    private void checkUntied(FailoverNode node, String answer) {
        require(
                !answer.equals(abandoned) || readRevisions.getOrDefault(node.name(), 0L) < abandonedRevision,
                DRAIN_LASTS,
                node.name());
        String omitted = FailoverWorld.other(answer);
        boolean isBetter = worksAlone(omitted, DNS_CONVERGENCE)
                && node.drains().owners(omitted).stream().allMatch(DrainOwner.AUTOMATIC::equals);
        require(
                !(isBetter
                        && hasHeld("connected", DNS_CONVERGENCE)
                        && hasHeld("serves " + node.name(), DNS_CONVERGENCE)),
                ANSWERS_WORK,
                node.name());
    }

    private void require(boolean condition, String invariant, String where) {
        if (!condition && violated.add(invariant)) {
            world.probes().always(false, invariant, () -> where + "\n" + world.history());
        }
    }
}
