package io.headgate.rollout.control;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.ServingState;
import io.headgate.rollout.control.RolloutMachine.Decision;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutResult;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Lets a node take part in the running rollout and, on the leader, stores what {@link RolloutMachine} decides. */
public final class RolloutController implements SingletonController<ControllerContext> {
    private final RolloutParticipant participant;
    private final RolloutMachine machine = new RolloutMachine();

    /** The rollout and the stable revision that this node has last validated together. */
    private String validated = "";

    public RolloutController(RolloutParticipant participant) {
        this.participant = participant;
    }

    @Override
    public String name() {
        return "rollout";
    }

    @Override
    public List<ControllerContext> observe(ControllerContext context) {
        return participant.sync(context) ? List.of(context) : List.of();
    }

    @Override
    public void act(ControllerContext context, LeaderLease lease) {
        var repository = new RolloutRepository(context.store());
        Rollout rollout = repository.latest().filter(Rollout::running).orElse(null);
        if (rollout == null) {
            return;
        }
        try {
            try {
                advance(rollout, repository, context, lease);
            } catch (ConfigRejectedException invalid) {
                repository.replace(
                        rollout,
                        rollout.ended(RolloutResult.aborted(invalid.reasons().getFirst(), context.now())),
                        lease::check);
            }
        } catch (RolloutRepository.SupersededException _) {
            // An operator was first. The next iteration starts from that state.
        }
    }

    private void advance(Rollout rollout, RolloutRepository repository, ControllerContext context, LeaderLease lease) {
        var actions = new RolloutActions(context.store());
        ConfigRevision stable = context.newest().revision();
        String pair = rollout.id() + " " + stable.head();
        if (stable.number() != rollout.request().base() && !pair.equals(validated)) {
            actions.revalidate(rollout);
            validated = pair;
        }
        Set<String> expected = context.nodes().stream()
                .filter(RolloutController::takesPart)
                .map(NodeReport::node)
                .collect(Collectors.toSet());
        switch (machine.step(rollout, repository.analyses(rollout), expected, context.nowNanos())) {
            case Decision.Continue(var progress) -> {
                if (!progress.equals(rollout.progress())) {
                    repository.replace(rollout, rollout.with(progress), lease::check);
                }
            }
            case Decision.Promote(var progress) -> {
                var _ = actions.promote(rollout, progress, "", context.now(), lease::check);
            }
            case Decision.RollBack(var reason, var evidence) -> {
                var result = new RolloutResult(
                        RolloutResult.Kind.ROLLED_BACK, reason, evidence, 0, RolloutResult.timeOf(context.now()));
                repository.replace(rollout, rollout.ended(result), lease::check);
            }
        }
    }

    /** Returns whether a node serves a revision, and its release can serve a candidate. */
    public static boolean takesPart(NodeReport node) {
        Integer level = node.featureLevel();
        return node.servingState() == ServingState.SERVING && level != null && level >= ConfigRepository.ROLLOUT_LEVEL;
    }
}
