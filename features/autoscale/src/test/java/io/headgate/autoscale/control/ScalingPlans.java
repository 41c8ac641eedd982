package io.headgate.autoscale.control;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import java.util.List;

/** Scaling plans for tests. */
public final class ScalingPlans {
    private ScalingPlans() {}

    /**
     * Returns the plan for a pool with these settings.
     *
     * @param settings keys of {@code scaling.api}, but for the pool
     */
    public static ScalingPlan of(String settings) {
        return all("""
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ pool: api }] } }
                pools: { api: { endpoints: ["127.0.0.1:81", "127.0.0.1:82", "127.0.0.1:83"] } }
                scaling: { api: { pool: api, %s } }
                """.formatted(settings)).getFirst();
    }

    /** All that a configuration scales. */
    static List<ScalingPlan> all(String text) {
        return switch (ConfigReader.read("front.yaml", text)) {
            case ConfigResult.Valid(var configuration, var _) -> ScalingPlan.of(configuration);
            case ConfigResult.Invalid(var problems) -> throw new AssertionError(problems);
        };
    }
}
