package io.headgate.sandbox.egress;

import io.headgate.sandbox.model.SandboxSettings;

/**
 * A DNS query of a sandboxed application, as the egress stub recorded it.
 *
 * @param application who; as in {@link EgressCall}
 * @param name without the last dot, in lower case
 * @param resolver the address that was asked instead of the bubble's own; empty if it was that
 * @param known whether the name is one of {@link SandboxSettings#names}
 */
public record ObservedDnsQuery(String application, String name, String resolver, boolean known) {}
