package io.headgate.cache.node;

import io.headgate.admin.AdminApi;
import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.base.ErrorText;
import io.headgate.cache.fleet.PurgeFollower;
import io.headgate.cache.purge.Purge;
import io.headgate.cache.purge.PurgeJournal;
import io.headgate.cache.purge.PurgePosition;
import io.headgate.cache.purge.PurgeRequest;
import io.headgate.cache.purge.PurgeResult;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The admin routes that purge cached responses, and wait for the nodes. Thread-safe. */
public final class PurgeApi {
    public static final String PURGE = "/v1/cache/purge";
    public static final String WAIT = "/v1/cache/purge/wait";

    /** The error of a standalone node that will accept the same purge in a moment. */
    public static final String IN_HANDOVER = "the node is being handed over to a new process. Send the purge again.";

    /** With two timeouts of the store, the maximum stays below the admin endpoint's limit for a response. */
    private static final DurationBounds TIMEOUTS = new DurationBounds(Duration.ZERO, Duration.ofSeconds(30));

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Parameter TIMEOUT =
            Parameter.optional("timeout", Form.DURATION, "Time to wait for the nodes, " + TIMEOUTS + " (default: 5s).");
    private static final String PENDING = "The purge is stored, but some nodes have not acknowledged it yet";

    private final PurgeComponent component;
    private final EventLog events;

    PurgeApi(PurgeComponent component, EventLog events) {
        this.component = component;
        this.events = events;
    }

    List<AdminRoute> routes() {
        return List.of(
                AdminRoute.post(
                                PURGE,
                                AdminRole.OPERATE,
                                "Purge cached responses on all nodes",
                                PurgeResult.class,
                                this::purge,
                                TIMEOUT)
                        .taking(PurgeRequest.BODY)
                        .accepting(PENDING),
                AdminRoute.get(
                                WAIT,
                                AdminRole.READ,
                                "Wait until all nodes have acknowledged a purge",
                                PurgeResult.class,
                                this::await,
                                Parameter.required("id", Form.TEXT, "The id that the purge has returned."),
                                TIMEOUT)
                        .accepting(PENDING));
    }

    private Answer purge(Request request) throws InterruptedException {
        Duration timeout = timeout(request);
        List<Purge> purges = purges(request);
        PurgeComponent.Active cache = cache();
        List<String> warnings = cache.advice().warnings(purges);
        // First here, because this node needs no store for that.
        boolean isSettled = cache.journal().purge(purges);
        PurgeFollower follower = cache.follower();
        if (follower == null) {
            audit(request, purges, isSettled ? "done" : "done until this process exits");
            if (!isSettled) {
                throw unsettled(cache.journal());
            }
            return Answer.json(200, new PurgeResult("", List.of(), List.of(), warnings));
        }
        PurgePosition stored;
        try {
            stored = follower.submit(purges);
        } catch (IOException e) {
            audit(request, purges, "done on this node only");
            throw unavailable(
                    "the fleet was not purged, only this node, because the store has not confirmed the purge: "
                            + ErrorText.of(e)
                            + ". Send it again when the store has a quorum, or send it to each node.");
        }
        audit(request, purges, "stored for all nodes");
        return progress(follower, stored, timeout, warnings);
    }

    private Answer await(Request request) throws InterruptedException {
        PurgePosition purge = PurgePosition.parse(request.parameter("id"));
        PurgeFollower follower = cache().follower();
        if (purge == null || follower == null) {
            throw new Refused(400, "id: " + request.parameter("id"), List.of("the id of a purge in this node's fleet"));
        }
        return progress(follower, purge, timeout(request), List.of());
    }

    private static Answer progress(PurgeFollower follower, PurgePosition purge, Duration timeout, List<String> warnings)
            throws InterruptedException {
        try {
            PurgeResult result = follower.await(purge, timeout)
                    .orElseThrow(() -> new Refused(
                            409,
                            "the store does not have this purge: it is too old, or the store was restored from a"
                                    + " backup. Send the purge again.",
                            List.of()));
            return Answer.json(result.pending().isEmpty() ? 200 : 202, result.with(warnings));
        } catch (IOException e) {
            throw unavailable(
                    "the purge is stored, but this node cannot read which nodes have applied it: " + ErrorText.of(e));
        }
    }

    private PurgeComponent.Active cache() {
        PurgeComponent.Active cache = component.active();
        if (cache == null) {
            throw new Refused(409, "no route on this node has a cache", List.of());
        }
        return cache;
    }

    private static List<Purge> purges(Request request) {
        try {
            return PurgeRequest.read(request.body()).purges();
        } catch (IllegalArgumentException e) {
            // The message quotes the item, whose query may have a credential.
            throw new Refused(400, String.valueOf(e.getMessage()), List.of()).loggedAs("the request is invalid");
        }
    }

    private static Duration timeout(Request request) {
        String text = request.parameter("timeout");
        Duration timeout = text.isEmpty() ? DEFAULT_TIMEOUT : DurationBounds.parse(text);
        if (timeout == null || !TIMEOUTS.contains(timeout)) {
            throw new Refused(400, "timeout: " + text, List.of(TIMEOUTS.toString()));
        }
        return timeout;
    }

    private void audit(Request request, List<Purge> purges, String outcome) {
        AdminApi.audit(
                events,
                new AdminApi.Caller(request.by(), request.role(), request.from()),
                "purge " + PurgeRequest.describe(purges),
                outcome);
    }

    private static Refused unsettled(PurgeJournal journal) {
        return unavailable(
                journal.isPaused()
                        ? IN_HANDOVER
                        : "the purge has taken effect, but a restart may undo it, because the purge journal can be"
                                + " neither written nor deleted. See the node's log.");
    }

    private static Refused unavailable(String error) {
        return new Refused(503, error, List.of());
    }
}
