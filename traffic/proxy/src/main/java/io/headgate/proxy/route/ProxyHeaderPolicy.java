package io.headgate.proxy.route;

import io.headgate.proxy.message.CidrSet;
import java.net.InetAddress;

/**
 * A listener's rules for PROXY protocol headers.
 *
 * @param from the peers whose header names the client; any other peer is the client itself
 * @param required the peers that must begin with a header
 */
public record ProxyHeaderPolicy(CidrSet from, Required required) {
    public static final ProxyHeaderPolicy OFF = listed(CidrSet.NONE);

    public enum Required {
        /** The peers in {@code from}. No header is read from the others. */
        LISTED,
        ALL,
        /** Any peer may send a header. Only for protocols in which the client sends first. */
        NONE
    }

    /** Returns the policy under which exactly these peers send a header. */
    public static ProxyHeaderPolicy listed(CidrSet from) {
        return new ProxyHeaderPolicy(from, Required.LISTED);
    }

    /** Returns whether the first bytes from a peer are read as a header. */
    public boolean reads(InetAddress peer) {
        return required != Required.LISTED || from.contains(peer);
    }

    /** Returns whether a peer's header names the client. */
    public boolean trusts(InetAddress peer) {
        return from.contains(peer);
    }
}
