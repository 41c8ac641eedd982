package io.headgate.autoscale.control;

/**
 * Where a replica serves that is no part of the configuration.
 *
 * @param host an address
 * @param isLeaving whether it only keeps the clients that it has
 */
public record ReplicaEndpoint(String host, int port, boolean isLeaving) {}
