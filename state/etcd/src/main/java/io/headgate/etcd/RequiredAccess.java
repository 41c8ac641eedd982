package io.headgate.etcd;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.headgate.etcd.EtcdProto.DeleteRangeRequest;
import io.headgate.etcd.EtcdProto.PutRequest;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.RequestOp;
import io.headgate.etcd.EtcdProto.TxnRequest;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** Describes the permissions that a request needs, because "permission denied" from the server names no key. */
final class RequiredAccess {
    /** Keeps the message of a large transaction on one line. */
    private static final int MAX_LISTED = 4;

    private static final int MAX_KEY_BYTES = 100;

    private final Set<String> writes = new LinkedHashSet<>();
    private final Set<String> reads = new LinkedHashSet<>();

    private RequiredAccess() {}

    /** Returns a phrase such as {@code write access to "/a" and read access to the prefix "/b/"}. */
    static String of(MethodDescriptor<?, ?> method, Object request) {
        var access = new RequiredAccess();
        access.add(request);
        access.reads.removeAll(access.writes);
        List<String> parts = new ArrayList<>();
        if (!access.writes.isEmpty()) {
            parts.add("write access to " + listed(access.writes));
        }
        if (!access.reads.isEmpty()) {
            parts.add("read access to " + listed(access.reads));
        }
        if (!parts.isEmpty()) {
            return String.join(" and ", parts);
        }
        String name = method.getBareMethodName();
        if (method.getFullMethodName().startsWith("etcdserverpb.Lease/")) {
            return "access to all keys attached to the lease for " + name;
        }
        if (method.equals(EventsService.CALL)) {
            return "read and write access to the prefix \"/headgate/\" for event delivery";
        }
        if (method.equals(SqlLocksService.CALL) || method.equals(SqlLocksService.VALIDATE)) {
            return "read and write access to the prefix \"" + SqlLocksService.SQL_KEYS.from() + "\" for SQL";
        }
        // Any user may call these two, so the caller is a certificate whose name is not a user.
        return switch (String.valueOf(name)) {
            case "MemberList" -> "to exist as a user for MemberList";
            case "Status" -> "to exist as a user (in etcd, the root role) for Status";
            default -> "the root role for " + name;
        };
    }

    private void add(Object request) {
        switch (request) {
            case RangeRequest range -> reads.add(keys(range.getKey(), range.getRangeEnd()));
            case PutRequest put -> writes.add(keys(put.getKey(), ByteString.EMPTY));
            case DeleteRangeRequest delete -> writes.add(keys(delete.getKey(), delete.getRangeEnd()));
            case TxnRequest txn -> {
                txn.getCompareList().forEach(compare -> reads.add(keys(compare.getKey(), compare.getRangeEnd())));
                txn.getSuccessList().forEach(this::add);
                txn.getFailureList().forEach(this::add);
            }
            case RequestOp operation -> operation.getAllFields().values().forEach(this::add);
            default -> {}
        }
    }

    private static String listed(Set<String> ranges) {
        int omitted = ranges.size() - MAX_LISTED;
        return String.join(", ", ranges.stream().limit(MAX_LISTED).toList())
                + (omitted > 0 ? " (and " + omitted + " more)" : "");
    }

    private static String keys(ByteString key, ByteString end) {
        Bytes from = KvRequests.bytes(key);
        if (end.isEmpty()) {
            return ReservedKeys.KEYS.contains(from)
                    ? "the reserved prefix " + quoted(KvResponses.bytes(ReservedKeys.KEYS.from()))
                    : quoted(key);
        }
        if (end.equals(KvRequests.LEAST_KEY)) {
            return "all keys from " + quoted(key);
        }
        return Objects.equals(KeyRange.prefix(from).to(), KvRequests.bytes(end))
                ? "the prefix " + quoted(key)
                : "the keys from " + quoted(key) + " to " + quoted(end);
    }

    private static String quoted(ByteString key) {
        var text = new StringBuilder("\"");
        for (int i = 0; i < Math.min(key.size(), MAX_KEY_BYTES); i++) {
            int octet = key.byteAt(i) & 0xff;
            text.append(octet < ' ' || octet > '~' ? String.format(Locale.ROOT, "\\x%02x", octet) : (char) octet + "");
        }
        return text.append(key.size() > MAX_KEY_BYTES ? "...\"" : "\"").toString();
    }
}
