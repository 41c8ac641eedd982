package io.headgate.autoscale.kubernetes;

/**
 * The address, port and readiness of one pod behind a Kubernetes Service.
 *
 * @param address of IPv4 or IPv6
 * @param pod its name; nothing if it is no pod
 * @param state as Kubernetes sees it
 */
public record PodEndpoint(String address, int port, String pod, State state) {
    /** From which clients are sent there to those that are not, in this order. */
    public enum State {
        /** It takes clients. */
        READY,
        /** It ends soon, and still serves those that it has. */
        DRAINING,
        /** It does not serve. */
        NOT_READY
    }
}
