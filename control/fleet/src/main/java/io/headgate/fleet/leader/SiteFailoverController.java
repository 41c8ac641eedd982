package io.headgate.fleet.leader;

import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.DrainOwner;
import io.headgate.fleet.config.RevisionDrains;
import io.headgate.fleet.config.SiteDrainState;
import io.headgate.fleet.leader.SiteFailureDetector.Site;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.ServingState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drains lost sites in the shared configuration and restores them when they return, as {@link SiteFailureDetector}
 * decides. It also removes gradual returns that are complete.
 */
public final class SiteFailoverController implements SingletonController<SiteFailoverController.Decision> {
    private static final String NAME = "sites";

    /** The time for which a complete return stays, in case this node's clock is ahead of the others. */
    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(1);

    private final Supplier<SiteEvidence> evidence;

    private final Consumer<Decision> listener;
    private final SiteFailureDetector detector = new SiteFailureDetector();

    /**
     * A decision to drain or undrain a site.
     *
     * @param isDrained the site's target state
     * @param why the reason, for the history
     */
    public record Decision(String site, boolean isDrained, String why, ConfigChange change) {
        /** Creates a decision that moves all clients at once. */
        public Decision(String site, boolean isDrained, String why) {
            this(
                    site,
                    isDrained,
                    why,
                    new ConfigChange.Drain(site, isDrained ? SiteDrain.AT_ONCE : null, DrainOwner.AUTOMATIC));
        }

        /** Returns the log message for the applied decision, such as {@code site east is drained: lost ...}. */
        public String words() {
            return "site " + site + (isDrained ? " is drained: " : " is undrained: ") + why;
        }
    }

    /** @param listener receives each decision that this node has applied, on the controller's thread; must not block */
    public SiteFailoverController(Supplier<SiteEvidence> evidence, Consumer<Decision> listener) {
        this.evidence = evidence;
        this.listener = listener;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Decision> observe(ControllerContext context) {
        Map<String, Set<String>> reporting = new HashMap<>();
        for (NodeReport each : context.nodes()) {
            if (each.site() != null && each.servingState() == ServingState.SERVING) {
                reporting.computeIfAbsent(each.site(), _ -> new TreeSet<>()).add(each.node());
            }
        }
        RevisionDrains drains = context.newest().drains();
        List<Site> sites = context.newest().names(ObjectKind.SITES).stream()
                .map(site -> {
                    boolean isAutomatic = drains.owners(site).contains(DrainOwner.AUTOMATIC);
                    return new Site(
                            site, drains.isDrained(site), isAutomatic, isAutomatic ? ramp(site, context) : null);
                })
                .toList();
        if (sites.isEmpty()) {
            return List.of();
        }
        List<Decision> decisions = new ArrayList<>(detector.step(sites, reporting, evidence.get(), context.nowNanos()));
        if (decisions.isEmpty()) {
            sites.forEach(site -> drains.returning(site.name())
                    .filter(returning -> returning.end().plus(CLOCK_MARGIN).isBefore(context.now()))
                    .ifPresent(complete -> decisions.add(new Decision(
                            site.name(),
                            /* isDrained= */ false,
                            "returned: its gradual return is complete",
                            new ConfigChange.EndReturn(site.name(), complete)))));
        }
        return Collections.unmodifiableList(decisions);
    }

    /** Returns the return that would start now; null if the site has none configured, or a node cannot read it. */
    private static SiteDrain.@Nullable Return ramp(String site, ControllerContext context) {
        String id = new ConfigObjectId("sites", site).toString();
        String text = context.newest().objects().get(id);
        boolean isReadable = context.nodes().stream()
                .allMatch(
                        node -> Objects.requireNonNullElse(node.featureLevel(), 0) >= ConfigRepository.STEERING_LEVEL);
        Duration over =
                text == null || !isReadable ? null : SiteDrainState.readReturnOver(ConfigObjects.member(id, text));
        return over == null ? null : SiteDrain.Return.startingAt(context.now(), over);
    }

    @Override
    public void act(Decision decision, LeaderLease lease) {
        lease.change(List.of(decision.change()), "site " + decision.site() + " " + decision.why());
        listener.accept(decision);
    }
}
