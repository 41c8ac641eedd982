package io.headgate.etcd;

import io.headgate.etcd.EtcdProto.ResponseHeader;
import io.headgate.store.Member;
import io.headgate.store.MemberStatus;

/** Builds the header that every etcd response carries. */
final class EtcdResponseHeaders {
    private final Member member;

    /** The header given last: many watchers are told of one revision. Any thread may read and replace it. */
    private volatile ResponseHeader last;

    EtcdResponseHeaders(Member member) {
        this.member = member;
        this.last = of(member.status(), member.keyspace().revision());
    }

    /** At the revision that this member has applied. */
    ResponseHeader now() {
        return at(member.keyspace().revision());
    }

    ResponseHeader at(long revision) {
        ResponseHeader header = last;
        long round = member.round();
        if (header.getRevision() != revision || header.getRaftTerm() != round) {
            header = header.toBuilder().setRevision(revision).setRaftTerm(round).build();
            last = header;
        }
        return header;
    }

    static ResponseHeader of(MemberStatus status, long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(status.clusterId())
                .setMemberId(status.memberId())
                .setRevision(revision)
                .setRaftTerm(status.round())
                .build();
    }
}
