package io.headgate.proxy.stats;

import io.headgate.balance.BalanceEvent;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** An event of the data plane that is reported to the operator's event log. */
public sealed interface ProxyEvent {
    /** A TLS handshake with an endpoint failed, and with it the request. At most once a minute for each endpoint. */
    record TlsFailed(String pool, String endpoint, String why) implements ProxyEvent {}

    /** A connection to an endpoint could not be opened. At most once a minute for each endpoint. */
    record ConnectFailed(String pool, String endpoint, String reason) implements ProxyEvent {}

    /**
     * A handshake has failed because of the client's certificate. At most once a minute for equal events.
     *
     * @param problem quotes the certificate, so it may be long and contain control characters
     */
    record ClientRejected(
            String listener, InetAddress client, @Nullable String serverName, TlsRejection reason, String problem)
            implements ProxyEvent {}

    /**
     * A pool's balancer ejected or restored an endpoint, or entered or left panic mode.
     *
     * @param worker the worker that reported it; 0 if no request caused it
     */
    record Balance(String pool, int worker, BalanceEvent event) implements ProxyEvent {}

    /** Clients are rejected because the process is close to its limit on open files. At most once a minute. */
    record DescriptorsLow(int descriptors) implements ProxyEvent {}

    /** A UDP listener has lost datagrams. At most once a minute for each listener and reason. */
    record DatagramsDropped(String listener, DropReason reason) implements ProxyEvent {}

    /**
     * A FastCGI application has written to its error stream.
     *
     * @param text may contain control characters
     * @param suppressed how many messages the rate limit has dropped since the last one
     */
    record ErrorOutput(String pool, String endpoint, String text, long suppressed) implements ProxyEvent {}

    /** Receives events, on any thread; must not block. */
    @FunctionalInterface
    interface Sink {
        void accept(ProxyEvent event);
    }
}
