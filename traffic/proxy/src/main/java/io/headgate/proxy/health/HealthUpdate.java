package io.headgate.proxy.health;

import io.headgate.balance.EndpointHealth;

/**
 * The health status of one endpoint, as delivered to the subscribers of the {@link HealthFeed}.
 *
 * @param from how it stood for whoever has found this
 * @param to the same as {@code from} when nothing has changed and some have not been told yet
 * @param why for people
 */
public record HealthUpdate(HealthPeers.Endpoint endpoint, EndpointHealth from, EndpointHealth to, String why) {
    /** Whether people want to read of it: a verdict that is told again is no event. */
    public boolean isNews() {
        return from != to;
    }
}
