package io.headgate.balance;

/** The health status of an endpoint according to active health checks. */
public enum EndpointHealth {
    /** No verdict yet. Used when nobody is healthy. */
    PENDING,
    /** In use. */
    HEALTHY,
    /** Failed too often in a row. Used in panic only. */
    UNHEALTHY
}
