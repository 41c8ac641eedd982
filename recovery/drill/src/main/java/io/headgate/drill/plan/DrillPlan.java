package io.headgate.drill.plan;

import io.headgate.failover.DataStoreSpec;
import io.headgate.pki.TrustedCas;
import io.headgate.probe.Journey;
import io.headgate.probe.NameResolution;
import io.headgate.probe.VantagePoint;
import io.headgate.sandbox.model.ApplicationSpec;
import io.headgate.sandbox.model.StubResponse;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * A disaster recovery plan: the steps to take when a site is lost or has to be evacuated, and how they are tested.
 * Immutable; every name in it refers to an element of the plan. {@link PlanReader} parses it.
 *
 * @param name of the plan, under which its history is kept
 * @param from the site that is left
 * @param to the site that takes over
 * @param configuration the front door's, a file; null: nodes share one by a store
 * @param sites by name; those of which nothing is said are not there
 * @param services what clients come for
 * @param authority who signs the certificates that journeys trust; {@link TrustedCas#SYSTEM}: whom the machine trusts
 * @param nameServers whom clients ask where names are, such as the front door's own; none: whom this machine asks
 * @param secrets files with values that journeys need, by the names that they use
 * @param journeys by name
 * @param stores data stores that fail over, by name
 * @param versions how it is told which versions run at a site, by name
 * @param applications as they are started for a rehearsal, at the site that takes over
 * @param answers what others outside would answer in a rehearsal
 * @param steps each behind all that it is after
 * @param failbackSteps the same steps with the variables of the two sites swapped
 * @param rehearsesSteps whether a rehearsal runs the steps against a primary and a standby made from the copies
 * @param guards looked at all through a run
 * @param mostPercent of the old site's clients that may move at once
 * @param blackouts when no planned run begins
 * @param practice null: there is none
 */
public record DrillPlan(
        String name,
        String from,
        String to,
        @Nullable Path configuration,
        SequencedMap<String, SitePlan> sites,
        List<ProtectedService> services,
        Path authority,
        List<InetSocketAddress> nameServers,
        SequencedMap<String, Path> secrets,
        SequencedMap<String, Journey> journeys,
        SequencedMap<String, DataStoreSpec> stores,
        SequencedMap<String, VersionSource> versions,
        List<ApplicationSpec> applications,
        List<StubResponse> answers,
        List<RunbookStep> steps,
        List<RunbookStep> failbackSteps,
        boolean rehearsesSteps,
        List<RunGuard> guards,
        int mostPercent,
        List<TimeWindow> blackouts,
        @Nullable PracticeSchedule practice) {
    public DrillPlan {
        sites = copy(sites);
        services = List.copyOf(services);
        nameServers = List.copyOf(nameServers);
        secrets = copy(secrets);
        journeys = copy(journeys);
        stores = copy(stores);
        versions = copy(versions);
        applications = List.copyOf(applications);
        answers = List.copyOf(answers);
        steps = List.copyOf(steps);
        failbackSteps = List.copyOf(failbackSteps);
        guards = List.copyOf(guards);
        blackouts = List.copyOf(blackouts);
    }

    private static <T> SequencedMap<String, T> copy(SequencedMap<String, T> map) {
        return Collections.unmodifiableSequencedMap(new LinkedHashMap<>(map));
    }

    /** As a client on this machine, who asks and trusts whom the plan says. */
    public VantagePoint vantage() {
        return new VantagePoint(
                nameServers.isEmpty() ? new NameResolution.OfMachine() : new NameResolution.NameServers(nameServers),
                authority);
    }

    /** What is said of a site. */
    public SitePlan site(String site) {
        return sites.getOrDefault(site, SitePlan.UNKNOWN);
    }
}
