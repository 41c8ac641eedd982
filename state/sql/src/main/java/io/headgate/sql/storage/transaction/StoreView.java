package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.Overlay;
import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The committed tables at one revision.
 *
 * @param overlays those that have not been merged yet, by the storage id of their target
 */
public record StoreView(long revision, Map<Integer, Overlay> overlays) {
    @Nullable
    Overlay overlayOf(Bytes key) {
        return overlays.isEmpty() ? null : overlays.get(StoreKeys.storageNumber(key));
    }
}
