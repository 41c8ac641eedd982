package io.headgate.grpcjson;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.util.AsciiString;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Exposes one gRPC method as JSON over HTTP. The body is the request, or a sequence of requests for a streaming method,
 * and the response has grpc-gateway's format. It calls the same handler as gRPC and has no logic of its own.
 *
 * @param method whose messages are protobuf's
 * @param maxBodyBytes of a request in JSON
 * @param endsWithBody whether the method is told that the client has nothing more to say; without it a stream goes on
 *     until the client goes
 */
public record GrpcJsonMethod<Q, R>(ServerMethodDefinition<Q, R> method, int maxBodyBytes, boolean endsWithBody) {
    /**
     * grpc-gateway passes on as metadata what begins so; of all that exists this one means something to a server of
     * etcd's.
     */
    static final AsciiString HAS_LEADER = AsciiString.cached("grpc-metadata-hasleader");

    private static final Metadata.Key<String> HAS_LEADER_KEY =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> AUTHORIZATION_KEY =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Answers a request for this method. */
    public void answer(GrpcPortExchange exchange) {
        if (exchange.head().method().equals(HttpMethod.POST)) {
            exchange.read(maxBodyBytes, body -> call(exchange, body));
        } else {
            exchange.refuseMethod(List.of(HttpMethod.POST));
        }
    }

    private void call(GrpcPortExchange exchange, ByteBuf body) {
        Queue<Q> requests;
        try {
            requests = requests(body);
        } catch (StatusRuntimeException refused) {
            exchange.refuse(refused.getStatus());
            return;
        }
        var metadata = new Metadata();
        String hasLeader = exchange.head().headers().get(HAS_LEADER);
        if (hasLeader != null) {
            metadata.put(HAS_LEADER_KEY, hasLeader);
        }
        String authorization = exchange.head().headers().get(HttpHeaderNames.AUTHORIZATION);
        if (authorization != null) {
            metadata.put(AUTHORIZATION_KEY, authorization);
        }
        new JsonServerCall<>(method.getMethodDescriptor(), exchange, requests, endsWithBody)
                .start(method.getServerCallHandler(), metadata);
    }

    /** An empty body is a message without fields, or none where a stream is expected. */
    @SuppressWarnings("unchecked") // messages are of the prototype's type
    private Queue<Q> requests(ByteBuf body) {
        var descriptor = method.getMethodDescriptor();
        if (!(descriptor.getRequestMarshaller() instanceof PrototypeMarshaller<Q> marshaller)
                || !(marshaller.getMessagePrototype() instanceof Message prototype)) {
            throw new IllegalStateException(descriptor.getFullMethodName() + " has no protobuf messages");
        }
        List<Message> read = ProtobufJsonReader.read(body, prototype);
        boolean isNone = read.isEmpty() && descriptor.getType().clientSendsOneMessage();
        return new ArrayDeque<>((List<Q>) (isNone ? List.of(prototype) : read));
    }
}
