package io.headgate.kubernetes.gateway;

import io.headgate.configuration.model.HostPattern;
import java.util.List;

/**
 * A route on one listener.
 *
 * @param hostnames the intersections of the route's hostnames with the listener's; at least one
 */
record RouteAttachment(List<HostPattern> hostnames, RouteRules rules) {}
