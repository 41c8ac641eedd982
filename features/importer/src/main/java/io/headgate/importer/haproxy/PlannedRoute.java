package io.headgate.importer.haproxy;

import io.headgate.importer.header.HeaderEditWriter;
import io.headgate.importer.output.OutputMap;
import java.util.List;

/**
 * A route without its listeners.
 *
 * @param name not yet unique
 * @param guard the conditions, which must all hold
 * @param settings all keys but {@code name}, {@code listeners}, {@code match} and {@code headers}
 */
record PlannedRoute(String name, List<AclCondition> guard, OutputMap settings, List<HeaderEditWriter.Step> headers) {
    boolean forwards() {
        return settings.has("pool");
    }

    /** Returns whether the next route would do the same with all of this one's requests. */
    boolean isCoveredBy(PlannedRoute next) {
        return settings.equals(next.settings) && headers.equals(next.headers) && guard.containsAll(next.guard);
    }
}
