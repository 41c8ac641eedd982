package io.headgate.node.stats;

import io.headgate.telemetry.RowCells;
import java.util.Locale;

/** The state of an endpoint in one word, from its status row. */
enum EndpointCondition {
    UP("UP"),
    /** It gets requests, and has no active health check. */
    UNCHECKED("no check"),
    /** Its first health check has no result yet. */
    PENDING("DOWN"),
    DOWN("DOWN"),
    EJECTED("DOWN"),
    DRAINING("DRAIN");

    private final String haproxyStatus;

    EndpointCondition(String haproxyStatus) {
        this.haproxyStatus = haproxyStatus;
    }

    static EndpointCondition of(RowCells endpoint) {
        String health = endpoint.text("health");
        if (health.equals("unhealthy")) {
            return DOWN;
        }
        if (endpoint.count("ejectedWorkers") > 0) {
            return EJECTED;
        }
        if (endpoint.flag("draining")) {
            return DRAINING;
        }
        return switch (health) {
            case "healthy" -> UP;
            case "unchecked" -> UNCHECKED;
            default -> PENDING;
        };
    }

    boolean isUp() {
        return this == UP || this == UNCHECKED;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the value of the column {@code status} in HAProxy's CSV. */
    String haproxyStatus() {
        return haproxyStatus;
    }
}
