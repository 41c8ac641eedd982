package io.headgate.etcd;

import com.google.protobuf.ByteString;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.RangeResponse;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Refusal;
import io.headgate.store.RefusedException;
import java.util.ArrayList;
import java.util.List;

/** Reads keys from an etcd cluster, skipping the reserved ones. Thread-safe; its methods block. */
final class EtcdReads {
    private static final ByteString NO_END = KvRequests.LEAST_KEY;

    private final EtcdCalls calls;

    EtcdReads(EtcdCalls calls) {
        this.calls = calls;
    }

    /** The newest revision: of the whole cluster, or as far as the member asked has come. */
    long revision(boolean serializable) {
        RangeResponse answer = calls.range(revisionRequest(serializable));
        return Math.max(answer.getHeader().getRevision(), calls.newest());
    }

    /** Returns the cheapest read, whose response has only a header. */
    static RangeRequest revisionRequest(boolean serializable) {
        return RangeRequest.newBuilder()
                .setKey(KvResponses.bytes(ReservedKeys.KEYS.from()))
                .setCountOnly(true)
                .setSerializable(serializable)
                .build();
    }

    /** Keys in order, after all that anyone was told of before; {@code limit} 0 for all. */
    List<KeyValue> newest(KeyRange range, long limit) {
        return read(range, /* revision= */ 0, limit);
    }

    /** Keys in order, as they were at a revision, 0 for the newest; {@code limit} 0 for all. */
    List<KeyValue> read(KeyRange range, long revision, long limit) {
        return read(ReservedKeys.around(range), RangeRequest.SortOrder.NONE, revision, limit);
    }

    /** As {@link #read}, from the last key down. */
    List<KeyValue> readLast(KeyRange range, long revision, long limit) {
        return read(ReservedKeys.around(range).reversed(), RangeRequest.SortOrder.DESCEND, revision, limit);
    }

    private List<KeyValue> read(List<KeyRange> pieces, RangeRequest.SortOrder order, long revision, long limit) {
        var found = new ArrayList<KeyValue>();
        long at = revision;
        for (KeyRange piece : pieces) {
            if (limit != 0 && found.size() == limit) {
                break;
            }
            RangeResponse answer =
                    readAt(at, request(piece).setSortOrder(order).setLimit(limit == 0 ? 0 : limit - found.size()));
            answer.getKvsList().forEach(kv -> found.add(keyValue(kv)));
            // The next piece is of the same revision.
            at = at == 0 ? answer.getHeader().getRevision() : at;
        }
        return found;
    }

    /** Implements {@link EtcdStore#modRevisionAt}. */
    long modRevision(Bytes key, long revision) {
        if (key.isEmpty() || ReservedKeys.KEYS.contains(key)) {
            return 0;
        }
        RangeResponse response = readAt(revision, request(KeyRange.of(key)).setKeysOnly(true));
        return response.getKvsCount() == 0 ? 0 : response.getKvs(0).getModRevision();
    }

    /** Any member can read a revision it has; one that has not may ask how far the cluster is. */
    private RangeResponse readAt(long revision, RangeRequest.Builder request) {
        request.setRevision(revision);
        if (revision == 0) {
            return calls.range(request.build());
        }
        try {
            return calls.range(request.setSerializable(true).build());
        } catch (RefusedException refused) {
            if (!(refused.refusal() instanceof Refusal.FutureRevision)) {
                throw refused;
            }
            return calls.range(request.setSerializable(false).build());
        }
    }

    /** A request for a range that is not empty. */
    static RangeRequest.Builder request(KeyRange range) {
        return RangeRequest.newBuilder().setKey(KvResponses.bytes(range.from())).setRangeEnd(rangeEnd(range));
    }

    /** As etcd writes where a range ends. */
    static ByteString rangeEnd(KeyRange range) {
        if (range.isPoint()) {
            return ByteString.EMPTY;
        }
        Bytes to = range.to();
        return to == null ? NO_END : KvResponses.bytes(to);
    }

    static KeyValue keyValue(KvProto.KeyValue from) {
        return new KeyValue(
                KvRequests.bytes(from.getKey()),
                KvRequests.bytes(from.getValue()),
                from.getCreateRevision(),
                from.getModRevision(),
                from.getVersion(),
                from.getLease());
    }
}
