package io.headgate.configuration.filter.buffer;

/**
 * The settings of the route key {@code buffer}.
 *
 * @param request whether a request's body is read completely before an endpoint is chosen
 * @param response whether a response's body is read from the endpoint regardless of the client's pace
 */
public record BufferPolicy(boolean request, boolean response) {}
