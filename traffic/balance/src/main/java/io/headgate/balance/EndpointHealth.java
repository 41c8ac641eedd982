package io.headgate.balance;

/** What active checks say about an endpoint. */
public enum EndpointHealth {
    /** No verdict yet. Used when nobody is healthy. */
    PENDING,
    /** In use. */
    HEALTHY,
    /** Failed too often in a row. Used in panic only. */
    UNHEALTHY
}
