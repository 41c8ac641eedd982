package io.headgate.ratelimit.node;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.base.Attempt;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.ratelimit.control.LimitControl;
import io.headgate.ratelimit.control.LimitControlException;
import io.headgate.ratelimit.control.LimitResults;
import io.headgate.ratelimit.control.LimitResults.Change;
import io.headgate.ratelimit.quota.QuotaAdmin.PeriodChoice;
import io.headgate.telemetry.DisplayText;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The admin routes for single keys of limits. A key may be a credential, so it is sent in the body, which the audit log
 * does not record. Thread-safe.
 */
public final class LimitApi {
    public static final String USAGE = "/v1/limits/usage";
    public static final String RESET = "/v1/limits/reset";
    public static final String BAN = "/v1/limits/ban";
    public static final String UNBAN = "/v1/limits/unban";
    public static final String BANS = "/v1/limits/bans";
    public static final String EXPORT = "/v1/limits/export";
    public static final String FINGERPRINT_SECRET = "/v1/limits/fingerprint-secret";

    /** A permanent ban belongs in the configuration, as an override with the rate 0. */
    public static final DurationBounds BAN_DURATION = new DurationBounds(Duration.ofSeconds(1), Duration.ofDays(365));

    private static final Parameter LIMIT = Parameter.required("limit", Form.TEXT, "Name of the limit.");
    private static final Parameter PERIOD =
            Parameter.optional("period", Form.TEXT, "Period of a quota: current or previous (default: current).");
    private static final String KEY = "JSON such as {\"key\": [\"VALUE\"]}, with a value for each part of the key";

    /** The body of a request. */
    public record KeyBody(List<String> key) {
        public KeyBody {
            key = List.copyOf(key);
        }
    }

    private final LimitControl control;
    private final EventLog events;

    public LimitApi(LimitControl control, EventLog events) {
        this.control = control;
        this.events = events;
    }

    public List<AdminRoute> routes() {
        return List.of(
                AdminRoute.get(
                        BANS,
                        AdminRole.READ,
                        "List the automatic and manual bans of a rate limit",
                        LimitResults.Bans.class,
                        request -> respond(request, control::bans),
                        LIMIT),
                AdminRoute.post(
                                USAGE,
                                AdminRole.READ,
                                "Show a key's count in a quota, or its tokens on each node",
                                LimitResults.Usage.class,
                                request ->
                                        respond(request, limit -> control.usage(limit, key(request), period(request))),
                                LIMIT,
                                PERIOD)
                        .taking(KEY),
                AdminRoute.get(
                        EXPORT,
                        AdminRole.READ,
                        "List the counts of all keys of a quota, by fingerprint",
                        LimitResults.Export.class,
                        request -> respond(request, limit -> control.export(limit, period(request))),
                        LIMIT,
                        PERIOD),
                AdminRoute.post(
                        FINGERPRINT_SECRET,
                        AdminRole.OPERATE,
                        "Return the secret with which a client computes the fingerprints of a quota's keys",
                        LimitResults.FingerprintSecret.class,
                        request -> respond(request, control::fingerprintSecret),
                        LIMIT),
                AdminRoute.post(
                                RESET,
                                AdminRole.OPERATE,
                                "Reset a key's count in a quota, or fill its token buckets",
                                Change.class,
                                request -> respond(request, limit -> reset(limit, request)),
                                LIMIT)
                        .taking(KEY),
                AdminRoute.post(
                                BAN,
                                AdminRole.OPERATE,
                                "Ban a key of a rate limit on all nodes",
                                Change.class,
                                request -> respond(request, limit -> ban(limit, request)),
                                LIMIT,
                                Parameter.required("for", Form.DURATION, "Duration of the ban, " + BAN_DURATION + "."))
                        .taking(KEY + ", or with its fingerprint"),
                AdminRoute.post(
                                UNBAN,
                                AdminRole.OPERATE,
                                "Lift the bans of a key on all nodes",
                                Change.class,
                                request -> respond(request, limit -> unban(limit, request)),
                                LIMIT)
                        .taking(KEY + ", or with the id of a ban"));
    }

    private static PeriodChoice period(Request request) {
        return switch (request.parameter("period")) {
            case "", "current" -> PeriodChoice.CURRENT;
            case "previous" -> PeriodChoice.PREVIOUS;
            default -> throw new Refused(400, "period: " + request.parameter("period"), List.of("current", "previous"));
        };
    }

    private Change reset(String limit, Request request) throws IOException, InterruptedException {
        return publish(control.reset(limit, key(request)), "reset", request);
    }

    private Change ban(String limit, Request request) throws IOException, InterruptedException {
        String text = request.parameter("for");
        Duration duration = DurationBounds.parse(text);
        if (duration == null || !BAN_DURATION.contains(duration)) {
            throw new Refused(400, "for: " + text, List.of(BAN_DURATION.toString()));
        }
        return publish(control.ban(limit, key(request), duration), "banned for " + text, request);
    }

    private Change unban(String limit, Request request) throws IOException, InterruptedException {
        return publish(control.unban(limit, key(request)), "unbanned", request);
    }

    private Change publish(Change change, String action, Request request) {
        SequencedMap<String, Object> fields = new LinkedHashMap<>();
        fields.put("limit", change.limit());
        fields.put("key", change.key());
        fields.put("by", request.by());
        events.publish(
                NodeEvent.Kind.LIMIT,
                "limit " + change.limit() + ": key " + DisplayText.text(change.key()) + " was " + action + " by "
                        + request.by(),
                fields);
        return change;
    }

    /** The parser's message is left out, because it may quote the key. */
    private static List<String> key(Request request) {
        if (Attempt.at(() -> Json.read(request.body(), KeyBody.class).key())
                instanceof Attempt.Made<List<String>>(var key)) {
            return key;
        }
        throw new Refused(400, "the request body is invalid", List.of(KEY));
    }

    @FunctionalInterface
    private interface Operation {
        Object run(String limit) throws IOException, InterruptedException;
    }

    private static Answer respond(Request request, Operation operation) throws InterruptedException {
        try {
            return Answer.json(200, operation.run(request.parameter("limit")));
        } catch (LimitControlException e) {
            int status = switch (e.reason()) {
                case INVALID_KEY -> 400;
                case NOT_FOUND -> 404;
                case NOT_APPLICABLE -> 409;
            };
            throw new Refused(status, String.valueOf(e.getMessage()), e.expected());
        } catch (IOException e) {
            throw new Refused(503, ErrorText.of(e), List.of());
        }
    }
}
