package io.headgate.kubernetes.gateway.routes;

/** A condition for a route's status, such as {@code ResolvedRefs}, without its generation and time. */
public record RouteCondition(String type, boolean isTrue, String reason, String message) {}
