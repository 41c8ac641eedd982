package io.headgate.rollout.split;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.base.ErrorText;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.AdminRole;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The admin routes that show and direct backend canaries, in a fleet and on a standalone node. Thread-safe. */
public final class CanaryApi {
    public static final String PATH = "/v1/canaries";

    private static final Parameter NAME =
            Parameter.required("name", Form.TEXT, "Name of the canary, which is that of its pool.");

    private final Records records;

    /** The response that lists the canaries, sorted by name. */
    public record CanaryList(List<BackendCanary> canaries) {}

    /** Lends the store that has the records. */
    @FunctionalInterface
    interface Records {
        /** Runs the work, whose argument is null if the node has never had a canary. */
        Record with(Function<@Nullable CanaryRepository, Record> work) throws IOException, InterruptedException;
    }

    CanaryApi(Records records) {
        this.records = records;
    }

    /** Returns the path and query of the request for an action. */
    public static String target(CanaryAction action, String name) {
        return path(action) + "?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8)
                + (action == CanaryAction.PROMOTE_FULLY ? "&full=true" : "");
    }

    private static String path(CanaryAction action) {
        return PATH
                + switch (action) {
                    case PAUSE -> "/pause";
                    case PROMOTE, PROMOTE_FULLY -> "/promote";
                    case ABORT -> "/abort";
                    case RETRY -> "/retry";
                };
    }

    List<AdminRoute> routes() {
        return List.of(
                AdminRoute.get(
                        PATH,
                        AdminRole.READ,
                        "List the backend canaries",
                        CanaryList.class,
                        _ -> respond(repository -> new CanaryList(repository == null ? List.of() : repository.all()))),
                route(CanaryAction.PAUSE, AdminRole.OPERATE, "Keep a backend canary at its step; it can still fail"),
                AdminRoute.post(
                        path(CanaryAction.PROMOTE),
                        AdminRole.ADMIN,
                        "Resume a paused backend canary, or else skip the rest of its step",
                        BackendCanary.class,
                        request ->
                                act(request.flag("full") ? CanaryAction.PROMOTE_FULLY : CanaryAction.PROMOTE, request),
                        NAME,
                        Parameter.optional("full", Form.FLAG, "Skip all remaining steps.")),
                route(CanaryAction.ABORT, AdminRole.OPERATE, "Return all clients of a backend canary to the old pool"),
                route(CanaryAction.RETRY, AdminRole.ADMIN, "Start a failed or aborted backend canary again"));
    }

    private AdminRoute route(CanaryAction action, AdminRole role, String summary) {
        return AdminRoute.post(path(action), role, summary, BackendCanary.class, request -> act(action, request), NAME);
    }

    private Answer act(CanaryAction action, Request request) throws InterruptedException {
        String name = request.parameter("name");
        return respond(repository -> repository == null
                ? CanaryAction.find(List.of(), name)
                : action.apply(repository, name, request.by(), Instant.now()));
    }

    private Answer respond(Function<@Nullable CanaryRepository, Record> work) throws InterruptedException {
        try {
            return Answer.json(200, records.with(work));
        } catch (ConfigRejectedException rejected) {
            throw new Refused(409, String.join("\n", rejected.reasons()), List.of());
        } catch (Unavailable | AbortedException | RefusedException | IOException failed) {
            throw new Refused(503, ErrorText.of(failed), List.of());
        }
    }
}
