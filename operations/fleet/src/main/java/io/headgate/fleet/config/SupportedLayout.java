package io.headgate.fleet.config;

import io.headgate.configuration.yaml.Json;
import io.headgate.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The newest storage layout of configuration revisions that a node can read, parsed from its report.
 *
 * @param layout the newest one that it knows; null: it is of a release that knows the first one only
 */
record SupportedLayout(@Nullable Integer layout) {
    static SupportedLayout of(Bytes report) {
        return Json.read(report.toArray(), SupportedLayout.class);
    }

    boolean isNewest() {
        return layout != null && layout >= StoredRevision.LAYOUT;
    }
}
