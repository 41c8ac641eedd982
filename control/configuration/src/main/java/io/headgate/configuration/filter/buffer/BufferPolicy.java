package io.headgate.configuration.filter.buffer;

import org.jspecify.annotations.Nullable;

/**
 * The settings of the route key {@code buffer}.
 *
 * @param request whether a request's body is read completely before an endpoint is chosen
 * @param response whether a response's body is read from the endpoint regardless of the client's pace
 * @param streamsRequest whether no request is buffered by default either
 * @param streamsResponse whether no response is buffered by default either
 */
public record BufferPolicy(boolean request, boolean response, boolean streamsRequest, boolean streamsResponse) {
    /** That of a route without the key. */
    public static final BufferPolicy DEFAULT = new BufferPolicy(/* request= */ null, /* response= */ null);

    static final BufferPolicy OFF = new BufferPolicy(/* request= */ false, /* response= */ false);

    /** Creates the policy for the values of the two keys, each of which is null if it is not written. */
    public BufferPolicy(@Nullable Boolean request, @Nullable Boolean response) {
        this(
                Boolean.TRUE.equals(request),
                Boolean.TRUE.equals(response),
                Boolean.FALSE.equals(request),
                Boolean.FALSE.equals(response));
    }
}
