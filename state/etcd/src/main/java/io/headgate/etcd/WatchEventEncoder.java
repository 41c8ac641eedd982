package io.headgate.etcd;

import io.headgate.store.Event;
import org.jspecify.annotations.Nullable;

/**
 * Converts store events to etcd's protobuf events. The watchers of a key are notified in succession, so it caches the
 * last result. Thread-safe.
 */
final class WatchEventEncoder {
    private record Encoded(Event event, KvProto.Event encoded) {}

    private volatile @Nullable Encoded last;

    KvProto.Event encode(Event event) {
        Encoded kept = last;
        if (kept == null || !kept.event().equals(event)) {
            kept = new Encoded(event, encoded(event));
            last = kept;
        }
        return kept.encoded();
    }

    private static KvProto.Event encoded(Event event) {
        var encoded = KvProto.Event.newBuilder();
        switch (event) {
            case Event.Put put -> encoded.setKv(KvResponses.keyValue(put.current()));
            case Event.Delete delete ->
                encoded.setType(KvProto.Event.EventType.DELETE)
                        .setKv(KvProto.KeyValue.newBuilder()
                                .setKey(KvResponses.bytes(delete.current().key()))
                                .setModRevision(delete.current().modRevision()));
        }
        if (event.previous() != null) {
            encoded.setPrevKv(KvResponses.keyValue(event.previous()));
        }
        return encoded.build();
    }
}
