package io.headgate.rollout.submit;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HealthCheckConfig;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.QuotaConfig;
import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.rollout.RolloutPolicy;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.fleet.carry.CarriedFileNames;
import io.headgate.fleet.config.ConfigProposal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Determines which objects of a change can differ between nodes, and how long they must be watched. Stateless. */
final class StagingRules {
    /** The nodes act on these together, or one node does for all. */
    private static final Set<String> FLEET_WIDE_KINDS = Set.of(
            ObjectKind.SCALING.key(),
            ObjectKind.ISSUERS.key(),
            ObjectKind.TOPICS.key(),
            ObjectKind.SUBSCRIPTIONS.key(),
            ObjectKind.DATA_STORES.key(),
            "delivery",
            "sql");

    /** Bounds the bake time that TTLs and health checks demand. */
    private static final Duration MAX_DEMANDED_BAKE = Duration.ofMinutes(5);

    /** The time in which a failing check becomes suspect. */
    private static final Duration DETECTION = Duration.ofSeconds(3);

    private StagingRules() {}

    /**
     * Returns whether a change can be staged; otherwise all of it applies directly.
     *
     * @param stable null if this release cannot read the current revision
     * @throws ConfigRejectedException if only a part of it can be staged
     */
    static boolean canStage(ConfigProposal proposal, @Nullable Configuration stable) {
        Set<String> sharedLimits = Stream.concat(Stream.ofNullable(stable), Stream.of(proposal.next()))
                .flatMap(configuration -> configuration.all(ObjectKind.LIMITS).stream())
                .filter(limit -> limit instanceof QuotaConfig
                        || (limit instanceof RateLimitConfig rate && rate.scope() == RateLimitConfig.Scope.GLOBAL))
                .map(NamedLimit::name)
                .collect(Collectors.toSet());
        List<String> direct = new ArrayList<>();
        List<String> staged = new ArrayList<>();
        boolean hasFiles = false;
        for (ConfigObjectId id : proposal.candidate().objects()) {
            if (proposal.drains().contains(id)) {
                direct.add("the drain of " + id);
            }
            if (FLEET_WIDE_KINDS.contains(id.kind())
                    || (id.kind().equals(ObjectKind.LIMITS.key()) && sharedLimits.contains(id.name()))) {
                direct.add(id.toString());
            } else if (CarriedFileNames.isFile(id)) {
                hasFiles = true;
            } else if (!id.equals(ConfigObjectId.ROLLOUT)
                    && !proposal.onlyDrains().contains(id)) {
                staged.add(id.toString());
            }
        }
        if (!direct.isEmpty() && !staged.isEmpty()) {
            throw new ConfigRejectedException(List.of(
                    "the change mixes objects that are staged (" + ProblemCollector.listed(staged) + ") with objects"
                            + " that must be the same on all nodes (" + ProblemCollector.listed(direct) + ").",
                    "Split it. First apply the additions and changes among the latter from a file of their own; they"
                            + " apply directly. Then apply the staged objects, and remove what they no longer use last."
                            + " To apply everything at once without a rollout, use --emergency."));
        }
        // Files go with the objects that name them, as the policy goes with any.
        return !staged.isEmpty() || (hasFiles && direct.isEmpty());
    }

    /** Returns the policy's bake time, or the longer time in which the change takes effect. */
    static Duration bake(RolloutPolicy policy, ConfigProposal proposal, @Nullable Configuration stable) {
        Set<String> pools = proposal.candidate().names("pools");
        Stream<Duration> checks = proposal.next().pools().stream()
                .filter(pool -> pools.contains(pool.name()))
                .flatMap(pool -> Stream.ofNullable(pool.health()))
                .map(HealthCheckConfig::schedule)
                .map(schedule ->
                        schedule.interval().multipliedBy(schedule.unhealthy()).plus(DETECTION));
        Duration demanded = Stream.concat(checks, stable == null ? Stream.empty() : cacheTimes(proposal, stable))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        return Collections.max(List.of(policy.bake(), Collections.min(List.of(demanded, MAX_DEMANDED_BAKE))));
    }

    /** Resolvers get a changed response only when the old one has expired. */
    private static Stream<Duration> cacheTimes(ConfigProposal proposal, Configuration stable) {
        Map<String, SteeredHost> next = new HashMap<>();
        proposal.next()
                .hosts()
                .forEach(host -> Optional.ofNullable(host.dns()).ifPresent(dns -> next.put(host.id(), dns)));
        Set<String> hosts = proposal.candidate().names("hosts");
        boolean haveSitesChanged = !proposal.candidate().names("sites").isEmpty();
        return stable.hosts().stream()
                .filter(host -> haveSitesChanged
                        || (hosts.contains(host.id()) && !Objects.equals(host.dns(), next.get(host.id()))))
                .flatMap(host -> Stream.ofNullable(host.dns()))
                .map(dns -> Duration.ofSeconds(dns.ttlSeconds()));
    }
}
