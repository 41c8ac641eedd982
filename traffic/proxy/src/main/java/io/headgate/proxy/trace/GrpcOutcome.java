package io.headgate.proxy.trace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeaderBlock;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The status codes of gRPC, in the order of their numbers. */
public enum GrpcOutcome {
    OK,
    CANCELLED,
    UNKNOWN,
    INVALID_ARGUMENT,
    DEADLINE_EXCEEDED,
    NOT_FOUND,
    ALREADY_EXISTS,
    PERMISSION_DENIED,
    RESOURCE_EXHAUSTED,
    FAILED_PRECONDITION,
    ABORTED,
    OUT_OF_RANGE,
    UNIMPLEMENTED,
    INTERNAL,
    UNAVAILABLE,
    DATA_LOSS,
    UNAUTHENTICATED;

    private static final byte[] HEADER = ByteSink.ascii("grpc-status");
    private static final List<GrpcOutcome> BY_NUMBER = List.of(values());

    /** Returns the status in a response's head or trailers, or null if they have none. */
    static @Nullable GrpcOutcome of(HeaderBlock headers) {
        for (int i = 0; i < headers.headerCount(); i++) {
            if (HeaderEdits.equalsIgnoreCase(HEADER, headers.bytes(), headers.nameStart(i), headers.nameEnd(i))) {
                int from = headers.valueStart(i);
                int length = headers.valueEnd(i) - from;
                String value = length > 2 ? "" : new String(headers.bytes(), from, length, ISO_8859_1);
                boolean isNumber = !value.isEmpty() && value.chars().allMatch(c -> c >= '0' && c <= '9');
                int number = isNumber ? Integer.parseInt(value) : BY_NUMBER.size();
                return number < BY_NUMBER.size() ? BY_NUMBER.get(number) : UNKNOWN;
            }
        }
        return null;
    }

    /** Returns whether OpenTelemetry's conventions count it as an error of the server. */
    public boolean isServerError() {
        return switch (this) {
            case UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE, DATA_LOSS -> true;
            default -> false;
        };
    }
}
