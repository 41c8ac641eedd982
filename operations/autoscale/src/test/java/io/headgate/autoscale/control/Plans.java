package io.headgate.autoscale.control;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import java.util.List;

/** What is scaled in tests. */
public final class Plans {
    private Plans() {}

    /** @param settings keys of {@code scaling.api}, but for the pool */
    public static Plan of(String settings) {
        return all("""
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ pool: api }] } }
                pools: { api: { endpoints: ["127.0.0.1:81", "127.0.0.1:82", "127.0.0.1:83"] } }
                scaling: { api: { pool: api, %s } }
                """.formatted(settings)).getFirst();
    }

    /** All that a configuration scales. */
    static List<Plan> all(String text) {
        return switch (ConfigReader.read("front.yaml", text)) {
            case ConfigResult.Valid(var frontDoor, var _) -> Plan.of(frontDoor);
            case ConfigResult.Invalid(var problems) -> throw new AssertionError(problems);
        };
    }
}
