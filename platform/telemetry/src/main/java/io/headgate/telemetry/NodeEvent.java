package io.headgate.telemetry;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;

/**
 * An entry in a node's event log, for operators and programs to read later. Immutable.
 *
 * @param id 1 for the first event of a process, then one more for each
 * @param message one sentence without the time and the kind
 * @param fields what the message is made of, for programs; values are {@code String} or {@code Long}
 */
public record NodeEvent(long id, Instant time, Kind kind, String message, SequencedMap<String, Object> fields) {

    /** The sorts of event. Names are part of the output and are never reused. */
    public enum Kind {
        /** The node serves its first requests. */
        READY,
        /** A JIT warm-up has started or ended. */
        WARM_UP,
        /** A configuration is in force. */
        APPLIED,
        /** A staged rollout starts, advances or ends, or this node starts or stops serving its candidate. */
        ROLLOUT,
        /** A configuration was refused; the one before stays in force. */
        REJECTED,
        /** Something wrong in a configuration, or worth a look. */
        PROBLEM,
        /** The admin endpoint has opened, moved or closed. */
        ADMIN,
        /** Clients of PostgreSQL are answered somewhere else than before, or one has asked the wrong node. */
        SQL,
        /** Somebody has changed something by the admin endpoint, or was not allowed to. */
        AUDIT,
        /** The store that the configuration comes from answers, or does not any more. */
        STORE,
        /** The Kubernetes controller has synchronised, gained or lost leadership, or found a problem in an object. */
        KUBERNETES,
        /** A certificate is about to end, or has. */
        CERTIFICATE,
        /** The keys of a signed zone change, or its parent needs another DS record. */
        DNSSEC,
        /** An authenticator has a problem, or no longer has one. */
        AUTH,
        /** The nodes' secret changes. */
        SECRET,
        /** Other nodes share the health checks than before. */
        NODES,
        /** Active checks changed their verdict on an endpoint, or TLS with it fails. */
        HEALTH,
        /** An anycast address is announced or withdrawn, or does not reach a router. */
        ANYCAST,
        /** A site went up or down for a host, as DNS has it. */
        SITE,
        /** A zone gets a serial or is transferred, a transfer is rejected, or a secondary lags. */
        TRANSFER,
        /** A measured DNS map is published, rejected, frozen or rolled back. */
        MAP,
        /** An endpoint failed too often in a row and is out of use. */
        EJECTED,
        /** An endpoint's ejection is over. */
        RETURNED,
        /** Too few endpoints of a pool are left, so health is not believed. */
        PANIC_ENTERED,
        /** Enough endpoints of a pool are left again. */
        PANIC_LEFT,
        /** A pool gets more or fewer replicas, or should have them. */
        SCALING,
        /** A subscriber fails or recovers, or a problem of event delivery has ended. */
        DELIVERY,
        /** The export of spans starts or stops failing. */
        TRACING,
        /** A failover is practised, or that is over. */
        DRILL,
        /** A limit refuses somebody all the time, or has too many keys. */
        LIMIT,
        /** An event loop has stalled, or continues. */
        STALL,
        /** Clients are refused, as the process may not open many more files. */
        DESCRIPTORS,
        /** Memory pressure has reached a higher level, or has ended. */
        MEMORY,
        /** A UDP listener has dropped datagrams. */
        DATAGRAMS_DROPPED,
        /** A FastCGI application has written to its error stream. */
        STDERR,
        /** A connection to an endpoint could not be opened. */
        CONNECT_FAILED,
        /** A TLS handshake has failed because of the client's certificate. */
        CLIENT_REJECTED,
        /**
         * The node is told to stop: it says so to balancers, then takes no new connections and waits for what is under
         * way.
         */
        DRAINING,
        /** The node has ended. */
        STOPPED,
        /** Events were not written because whoever reads them is too slow. */
        LOST;

        /** Lower case with hyphens, such as {@code panic-left}. */
        public String code() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public NodeEvent {
        fields = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(fields));
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            if (!(field.getValue() instanceof String || field.getValue() instanceof Long)) {
                throw new IllegalArgumentException(field + " (expected: a String or a Long)");
            }
        }
    }
}
