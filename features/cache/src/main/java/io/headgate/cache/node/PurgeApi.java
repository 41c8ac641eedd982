package io.headgate.cache.node;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.cache.purge.PurgeRequest;
import io.headgate.cache.purge.PurgeResult;
import io.headgate.configuration.model.AdminRole;
import java.util.List;

/** The admin routes that purge cached responses. Thread-safe. */
public final class PurgeApi {
    public static final String PURGE = "/v1/cache/purge";

    private final PurgeComponent purges;

    PurgeApi(PurgeComponent purges) {
        this.purges = purges;
    }

    List<AdminRoute> routes() {
        return List.of(AdminRoute.post(
                        PURGE,
                        AdminRole.OPERATE,
                        "Purge cached responses on all nodes",
                        PurgeResult.class,
                        this::purge,
                        Parameter.optional(
                                "timeout", Form.DURATION, "Time to wait for the nodes, 0s..30s (default: 5s)."))
                .taking(PurgeRequest.BODY)
                .accepting("The purge is stored, but some nodes have not acknowledged it yet"));
    }

    private Answer purge(Request request) {
        try {
            PurgeRequest.read(request.body()).purges().forEach(purges.log()::add);
        } catch (IllegalArgumentException e) {
            throw new Refused(400, String.valueOf(e.getMessage()), List.of());
        }
        return Answer.json(200, new PurgeResult("", List.of(), List.of(), List.of()));
    }
}
