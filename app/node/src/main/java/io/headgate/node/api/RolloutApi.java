package io.headgate.node.api;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.AdminRole;
import io.headgate.rollout.control.RolloutActions;
import io.headgate.rollout.probation.ProbationComponent;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutView;
import io.headgate.store.Store;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** The admin routes that show and direct a staged rollout; they correspond to {@code headgate rollout}. Thread-safe. */
public final class RolloutApi implements NodeComponent {
    private static final Parameter NUMBER =
            Parameter.optional("number", Form.NUMBER, "Reject the request unless this is the latest rollout.");

    private final AdminStoreCalls calls;
    private final Iterable<NodeComponent> components;
    private final boolean isStandalone;

    /** @param components include a standalone node's probation, once its file has a policy */
    public RolloutApi(NodeContext context, Iterable<NodeComponent> components) {
        this.components = components;
        isStandalone = context.store() == null;
        calls = new AdminStoreCalls(context, "/v1/rollout");
    }

    @Override
    public boolean hasStoreRoutesOnly() {
        return !isStandalone;
    }

    @Override
    public List<AdminRoute> adminRoutes() {
        return List.of(
                AdminRoute.get(
                        "/v1/rollout",
                        AdminRole.READ,
                        "Show the running or last rollout, with its stages, nodes and evidence",
                        RolloutView.class,
                        request -> isStandalone
                                ? onProbation(request, (_, latest) -> latest)
                                : calls.run(store -> view(store, latest(store, request))),
                        NUMBER),
                AdminRoute.post(
                        "/v1/rollout/pause",
                        AdminRole.OPERATE,
                        "Keep the rollout in its current stage",
                        RolloutView.class,
                        this::pause,
                        NUMBER),
                AdminRoute.post(
                        "/v1/rollout/promote",
                        AdminRole.ADMIN,
                        "Resume a paused rollout, or else skip the rest of its current stage",
                        RolloutView.class,
                        this::promote,
                        NUMBER,
                        Parameter.optional(
                                "full",
                                Form.FLAG,
                                "Skip all remaining stages, and give the change to every node now.")),
                AdminRoute.post(
                        "/v1/rollout/abort",
                        AdminRole.OPERATE,
                        "End the rollout, and return all nodes to the stable revision",
                        RolloutView.class,
                        this::abort,
                        NUMBER));
    }

    private Answer pause(Request request) throws InterruptedException {
        return isStandalone
                ? onProbation(request, (probation, latest) -> probation.pause(latest.number()))
                : change(request, RolloutActions::pause);
    }

    private Answer promote(Request request) throws InterruptedException {
        boolean isFull = request.flag("full");
        return isStandalone
                ? onProbation(request, (probation, latest) -> probation.promote(latest.number(), request.by(), isFull))
                : change(
                        request,
                        actions -> isFull ? actions.promote(calls.author(request), Instant.now()) : actions.advance());
    }

    private Answer abort(Request request) throws InterruptedException {
        return isStandalone
                ? onProbation(request, (probation, latest) -> probation.abort(latest.number(), request.by()))
                : change(request, actions -> actions.abort(calls.author(request) + " ended it", Instant.now()));
    }

    @FunctionalInterface
    private interface ProbationWork {
        RolloutView with(ProbationComponent probation, RolloutView latest)
                throws InterruptedException, TimeoutException;
    }

    private Answer onProbation(Request request, ProbationWork work) throws InterruptedException {
        ProbationComponent probation = probation();
        RolloutView latest = probation.view().orElseThrow(RolloutApi::noRollout);
        checkNumber(request, latest.number(), latest.summary());
        try {
            return Answer.json(200, work.with(probation, latest));
        } catch (ConfigRejectedException rejected) {
            throw new Refused(409, String.join("\n", rejected.reasons()), List.of());
        } catch (TimeoutException _) {
            throw new Refused(
                    503,
                    "the node is busy or is stopping (the change may still be applied; check /v1/rollout)",
                    List.of());
        }
    }

    private ProbationComponent probation() {
        for (NodeComponent component : components) {
            if (component instanceof ProbationComponent probation) {
                return probation;
            }
        }
        throw new Refused(
                409,
                "this node reads its configuration from a file, and puts no change on probation",
                List.of("a file with the key rollout, or a node that uses a shared configuration"));
    }

    private Answer change(Request request, Function<RolloutActions, Rollout> action) throws InterruptedException {
        return calls.run(store -> {
            var _ = latest(store, request);
            return view(store, action.apply(new RolloutActions(store)));
        });
    }

    /** @throws Refused if there is none, or if the request names another */
    private static Rollout latest(Store store, Request request) {
        Rollout latest = new RolloutRepository(store).latest().orElseThrow(RolloutApi::noRollout);
        checkNumber(request, latest.number(), latest.words());
        return latest;
    }

    private static Refused noRollout() {
        return new Refused(404, "no rollout has run yet", List.of());
    }

    private static void checkNumber(Request request, long latest, String summary) {
        Long number = request.number(NUMBER.name());
        if (number != null && number != latest) {
            throw new Refused(409, "rollout " + number + " is not the latest; " + summary, List.of());
        }
    }

    private static RolloutView view(Store store, Rollout rollout) {
        return RolloutView.of(rollout, new RolloutRepository(store).analyses(rollout));
    }
}
