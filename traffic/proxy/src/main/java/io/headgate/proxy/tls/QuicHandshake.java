package io.headgate.proxy.tls;

import io.headgate.base.ErrorText;
import io.headgate.preamble.ClientHello;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.tls.HandshakePlanner.Plan;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.quic.QuicSslEngine;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS side of one QUIC handshake, which the {@link HandshakePlanner} decides as for TCP. */
public sealed interface QuicHandshake {
    /** The client gets a certificate from {@link #engine}. */
    final class Accepted implements QuicHandshake {
        private static final Logger log = LoggerFactory.getLogger(QuicHandshake.class);

        private final Plan.Serve plan;
        private final QuicSslEngine engine;
        private final @Nullable String serverName;

        private Accepted(Plan.Serve plan, QuicSslEngine engine, @Nullable String serverName) {
            this.plan = plan;
            this.engine = engine;
            this.serverName = serverName;
        }

        public QuicSslEngine engine() {
            return engine;
        }

        /** Returns the client's SNI name, or null if it has sent none. */
        public @Nullable String serverName() {
            return serverName;
        }

        /** Returns the outcome of the completed handshake. */
        public DownstreamTls established() {
            return DownstreamTls.of(plan, engine.getSession());
        }

        /** Returns the cause of a failed handshake, given the exception that the library has reported. */
        public Throwable causeOf(Throwable reported) {
            SSLSession session = engine.getSession();
            return session.getValue(QuicContexts.REJECTION) instanceof Throwable rejection ? rejection : reported;
        }
    }

    /** The handshake ends with a TLS alert. */
    record Rejected(TlsRejection reason) implements QuicHandshake {
        public int alert() {
            return HandshakeFailures.alertCode(reason);
        }
    }

    /** The name has no certificate yet, but may get one on demand. */
    final class Deferred implements QuicHandshake {
        private final Plan.Missing plan;

        private Deferred(Plan.Missing plan) {
            this.plan = plan;
        }

        /** Requests the certificate. Returns null if none will be issued. */
        public @Nullable CompletionStage<?> request() {
            return plan.managed().request(plan.name());
        }

        /** Takes a place among the node's waiting handshakes. {@link #stopWaiting} must follow if there is one. */
        public boolean tryWait() {
            return plan.managed().waitingRoom().tryAcquire();
        }

        public void stopWaiting() {
            plan.managed().waitingRoom().release();
        }
    }

    /**
     * Decides a handshake.
     *
     * @param record the ClientHello message in a TLS record
     * @param mayDefer false to follow the listener's fallback for a name without a certificate
     */
    static QuicHandshake plan(HandshakePlanner planner, byte[] record, boolean mayDefer) {
        if (!(ClientHello.read(record, 0, record.length) instanceof ClientHello.Complete(var name))) {
            return new Rejected(TlsRejection.OTHER);
        }
        ClientHelloOffer offer = ClientHelloOffer.readRecords(record);
        if (!offer.protocols().contains(QuicContexts.PROTOCOL)) {
            return new Rejected(TlsRejection.APPLICATION_PROTOCOL);
        }
        String serverName = name.isEmpty() ? null : name.toLowerCase(Locale.ROOT);
        // The planner knows only the protocols of TCP.
        Plan plan = planner.plan(
                serverName,
                new ClientHelloOffer(
                        /* offersTls13= */ true, offer.cipherSuites(), offer.signatureSchemes(), List.of()));
        return switch (plan instanceof Plan.Missing missing && !mayDefer ? missing.otherwise() : plan) {
            case Plan.Serve serve -> accept(serve, serverName);
            case Plan.Missing missing -> new Deferred(missing);
            case Plan.Reject(var reason) -> new Rejected(reason);
            case Plan.Challenge _ -> new Rejected(TlsRejection.APPLICATION_PROTOCOL);
        };
    }

    private static QuicHandshake accept(Plan.Serve plan, @Nullable String serverName) {
        try {
            var engine = (QuicSslEngine) plan.certificate()
                    .quicContext(plan.parameters(), plan.clientAuth(), plan.tickets())
                    .newEngine(ByteBufAllocator.DEFAULT);
            return new Accepted(plan, engine, serverName);
        } catch (SSLException e) {
            Accepted.log.warn("Cannot use a certificate: {}", ErrorText.of(e));
            return new Rejected(TlsRejection.OTHER);
        }
    }
}
