package io.headgate.kubernetes.gateway;

import io.headgate.kubernetes.cluster.ObjectKey;

/** A port on a Gateway's address. Several listeners may share it. */
record GatewayPort(ObjectKey gateway, int number, boolean isUdp) {
    /** Returns the protocol as a Service names it. */
    String transport() {
        return isUdp ? "UDP" : "TCP";
    }

    /** Returns the UDP port with the same number. */
    GatewayPort overUdp() {
        return new GatewayPort(gateway, number, /* isUdp= */ true);
    }

    /** Returns the name of the Headgate listener. It is unique, because a namespace contains no dot. */
    String listenerName() {
        return "gateway." + gateway.namespace() + "." + gateway.name() + "." + number + (isUdp ? ".udp" : "");
    }

    /** Returns a text such as {@code shop/web 443/TCP}. */
    @Override
    public String toString() {
        return gateway + " " + number + "/" + transport();
    }
}
