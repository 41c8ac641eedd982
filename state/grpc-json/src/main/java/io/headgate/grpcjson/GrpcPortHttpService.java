package io.headgate.grpcjson;

/** Handles the plain HTTP requests that arrive on a gRPC server's port. */
public interface GrpcPortHttpService {
    /**
     * A request has begun: its head is there, its body is not. Called on the event loop of its connection, which must
     * not be blocked. It has to be answered, at once or later.
     */
    void begin(GrpcPortExchange exchange);
}
