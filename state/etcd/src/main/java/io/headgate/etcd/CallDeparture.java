package io.headgate.etcd;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;

/** Tracks whether a call may have been executed: it reached a connection, and authentication did not reject it. */
final class CallDeparture extends ClientStreamTracer.Factory {
    /** Written by the connection's thread before the call ends. */
    private volatile boolean hasLeft;

    boolean hasLeft() {
        return hasLeft;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void outboundHeaders() {
                hasLeft = true;
            }

            @Override
            public void streamClosed(Status status) {
                if (AuthRejection.of(status.getDescription()) != null) {
                    hasLeft = false;
                }
            }
        };
    }
}
