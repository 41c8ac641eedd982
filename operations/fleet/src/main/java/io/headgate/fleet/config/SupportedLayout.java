package io.headgate.fleet.config;

import io.headgate.configuration.yaml.Json;
import io.headgate.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Which revisions a node can read, of all that its report says.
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
