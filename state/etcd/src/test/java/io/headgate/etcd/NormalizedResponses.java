package io.headgate.etcd;

import com.google.protobuf.Message;
import io.headgate.etcd.EtcdProto.LeaseLeasesResponse;
import io.headgate.etcd.EtcdProto.LeaseTimeToLiveResponse;
import io.headgate.etcd.EtcdProto.ResponseHeader;

/**
 * Strips from responses the parts that differ between any two clusters: ids, terms, hash table order and elapsed
 * seconds.
 */
final class NormalizedResponses {
    private NormalizedResponses() {}

    static Message of(Message answer) {
        Message.Builder plain = answer.toBuilder();
        var header = answer.getDescriptorForType().findFieldByName("header");
        if (header != null && answer.hasField(header)) {
            plain.setField(header, plain((ResponseHeader) answer.getField(header)));
        }
        return switch (plain) {
            case LeaseTimeToLiveResponse.Builder left -> {
                var keys = left.getKeysList().stream()
                        .sorted(com.google.protobuf.ByteString.unsignedLexicographicalComparator())
                        .toList();
                yield left.clearKeys()
                        .addAllKeys(keys)
                        .setTTL(Math.min(left.getTTL(), 0))
                        .build();
            }
            case LeaseLeasesResponse.Builder leases -> {
                var sorted = leases.getLeasesList().stream()
                        .sorted(java.util.Comparator.comparingLong(EtcdProto.LeaseStatus::getID))
                        .toList();
                yield leases.clearLeases().addAllLeases(sorted).build();
            }
            default -> plain.build();
        };
    }

    static ResponseHeader plain(ResponseHeader header) {
        return header.toBuilder()
                .clearClusterId()
                .clearMemberId()
                .clearRaftTerm()
                .build();
    }
}
