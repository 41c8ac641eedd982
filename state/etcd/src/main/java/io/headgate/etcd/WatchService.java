package io.headgate.etcd;

import io.grpc.ServerServiceDefinition;
import io.headgate.etcd.EtcdProto.WatchRequest;
import io.headgate.etcd.EtcdProto.WatchResponse;
import io.headgate.store.Member;

/** Implements etcd's Watch service, which multiplexes many watches on one stream. */
final class WatchService {
    private final Member member;
    private final EtcdResponseHeaders headers;
    private final EtcdEventLoops loops;
    private final EtcdServerSettings settings;
    private final WatchEventEncoder encoder = new WatchEventEncoder();

    WatchService(Member member, EtcdResponseHeaders headers, EtcdEventLoops loops, EtcdServerSettings settings) {
        this.member = member;
        this.headers = headers;
        this.loops = loops;
        this.settings = settings;
    }

    ServerServiceDefinition definition() {
        return new GrpcServiceBuilder(EtcdProto.getDescriptor().findServiceByName("Watch"))
                .method(
                        "Watch",
                        WatchRequest.getDefaultInstance(),
                        WatchResponse.getDefaultInstance(),
                        (call, _) ->
                                new WatchStream(member.keyspace(), headers, encoder, call, loops.current(), settings))
                .build();
    }
}
