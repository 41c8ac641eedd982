package io.headgate.grpcjson;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.HttpResponseStatus;
import tools.jackson.core.JsonGenerator;

/** Formats gRPC errors as JSON and HTTP statuses, as grpc-gateway does. Clients parse the text and the numeric code. */
final class GrpcJsonErrors {
    private GrpcJsonErrors() {}

    /** An error instead of an answer. */
    static ByteBuf body(ByteBufAllocator alloc, Status status) {
        return JsonBuffers.write(alloc, json -> {
            json.writeStartObject();
            json.writeStringProperty("error", text(status));
            json.writeStringProperty("message", text(status));
            json.writeNumberProperty("code", status.getCode().value());
            json.writeEndObject();
        });
    }

    /** An error at the end of a stream of answers. */
    static void writeLast(JsonGenerator json, Status status) {
        HttpResponseStatus http = httpStatus(status.getCode());
        json.writeStartObject();
        json.writeObjectPropertyStart("error");
        json.writeNumberProperty("grpc_code", status.getCode().value());
        json.writeNumberProperty("http_code", http.code());
        json.writeStringProperty("message", text(status));
        json.writeStringProperty("http_status", http.reasonPhrase());
        json.writeEndObject();
        json.writeEndObject();
    }

    private static String text(Status status) {
        String text = status.getDescription();
        return text == null ? "" : text;
    }

    static HttpResponseStatus httpStatus(Status.Code code) {
        return switch (code) {
            case OK -> HttpResponseStatus.OK;
            case CANCELLED -> HttpResponseStatus.REQUEST_TIMEOUT;
            case INVALID_ARGUMENT, OUT_OF_RANGE, FAILED_PRECONDITION -> HttpResponseStatus.BAD_REQUEST;
            case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
            case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
        };
    }
}
