package io.headgate.autoscale.node;

import io.headgate.admin.AdminRoute;
import io.headgate.admin.AdminRoute.Form;
import io.headgate.admin.AdminRoute.Parameter;
import io.headgate.admin.AdminServer.Answer;
import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.autoscale.Autoscaler;
import io.headgate.base.ErrorText;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** The admin routes that set and release manual overrides of pool sizes, and resume autoscaling. Thread-safe. */
public final class ScalingApi {
    public static final String SET = "/v1/scale";
    public static final String RELEASE = "/v1/scale/release";
    public static final String RESUME = "/v1/scale/resume";

    /** Bounds an override's duration. A longer one belongs in the configuration, where all operators can see it. */
    public static final DurationBounds TIME = new DurationBounds(Duration.ofMinutes(1), Duration.ofDays(30));

    private static final Parameter POOL = Parameter.required(
            "pool", Form.TEXT, "Pool name, or the name of one of its scaling entries if it has several.");

    private ScalingApi() {}

    public static List<AdminRoute> routes(Autoscaler autoscaler) {
        return List.of(
                AdminRoute.post(
                        SET,
                        AdminRole.OPERATE,
                        "Override autoscaling: set a pool's size for a limited time",
                        Autoscaler.Wanted.class,
                        request -> respond(() -> set(autoscaler, request)),
                        POOL,
                        Parameter.required("size", Form.NUMBER, "Number of replicas, or the size of each replica."),
                        Parameter.required("for", Form.DURATION, "Duration of the override, " + TIME + ".")),
                AdminRoute.post(
                        RELEASE,
                        AdminRole.OPERATE,
                        "End an override and resume autoscaling",
                        Autoscaler.Wanted.class,
                        request -> respond(() -> autoscaler.release(request.parameter("pool"))),
                        POOL),
                AdminRoute.post(
                        RESUME,
                        AdminRole.OPERATE,
                        "Resume autoscaling that paused after an external change of the size",
                        Autoscaler.Resumed.class,
                        request -> respond(() -> autoscaler.resume(request.parameter("pool"), request.by())),
                        POOL));
    }

    private static Autoscaler.Wanted set(Autoscaler autoscaler, Request request) throws IOException {
        String text = request.parameter("for");
        Duration time = DurationBounds.parse(text);
        if (time == null || !TIME.contains(time)) {
            throw new Refused(400, "for: " + text, List.of(TIME.toString()));
        }
        long size = Math.min(Integer.MAX_VALUE, Objects.requireNonNull(request.number("size")));
        return autoscaler.want(request.parameter("pool"), (int) size, time, request.by());
    }

    @FunctionalInterface
    private interface Work {
        Record run() throws IOException, InterruptedException;
    }

    private static Answer respond(Work work) {
        try {
            return Answer.json(200, work.run());
        } catch (IllegalArgumentException wrong) {
            throw new Refused(409, String.valueOf(wrong.getMessage()), List.of());
        } catch (Unavailable | AbortedException | RefusedException | IOException failed) {
            throw new Refused(503, ErrorText.of(failed), List.of());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new Refused(503, "the node is shutting down", List.of());
        }
    }
}
