package io.headgate.node.api;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.configuration.model.AdminRole;
import io.headgate.rollout.control.RolloutActions;
import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutRepository;
import io.headgate.rollout.state.RolloutView;
import io.headgate.store.Store;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/** The admin routes that show and direct a staged rollout; they correspond to {@code headgate rollout}. Thread-safe. */
public final class RolloutApi implements NodeComponent {
    private static final Parameter NUMBER =
            Parameter.optional("number", Form.NUMBER, "Reject the request unless this is the latest rollout.");

    private final AdminStoreCalls calls;

    public RolloutApi(NodeContext context) {
        calls = new AdminStoreCalls(context, "/v1/rollout");
    }

    @Override
    public List<AdminRoute> adminRoutes() {
        return List.of(
                AdminRoute.get(
                        "/v1/rollout",
                        AdminRole.READ,
                        "Show the running or last rollout, with its stages, nodes and evidence",
                        RolloutView.class,
                        request -> calls.run(store -> view(store, latest(store, request))),
                        NUMBER),
                AdminRoute.post(
                        "/v1/rollout/pause",
                        AdminRole.OPERATE,
                        "Keep the rollout in its current stage",
                        RolloutView.class,
                        request -> change(request, RolloutActions::pause),
                        NUMBER),
                AdminRoute.post(
                        "/v1/rollout/promote",
                        AdminRole.ADMIN,
                        "Resume a paused rollout, or else skip the rest of its current stage",
                        RolloutView.class,
                        request -> change(
                                request,
                                actions -> request.flag("full")
                                        ? actions.promote(calls.author(request), Instant.now())
                                        : actions.advance()),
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
                        request -> change(
                                request, actions -> actions.abort(calls.author(request) + " ended it", Instant.now())),
                        NUMBER));
    }

    private Answer change(Request request, Function<RolloutActions, Rollout> action) throws InterruptedException {
        return calls.run(store -> {
            var _ = latest(store, request);
            return view(store, action.apply(new RolloutActions(store)));
        });
    }

    /** @throws Refused if there is none, or if the request names another */
    private static Rollout latest(Store store, Request request) {
        Rollout latest = new RolloutRepository(store)
                .latest()
                .orElseThrow(() -> new Refused(404, "no rollout has run yet", List.of()));
        Long number = request.number(NUMBER.name());
        if (number != null && number != latest.number()) {
            throw new Refused(409, "rollout " + number + " is not the latest; " + latest.words(), List.of());
        }
        return latest;
    }

    private static RolloutView view(Store store, Rollout rollout) {
        return RolloutView.of(rollout, new RolloutRepository(store).analyses(rollout));
    }
}
