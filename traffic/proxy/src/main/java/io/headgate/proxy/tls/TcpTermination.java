package io.headgate.proxy.tls;

import io.headgate.base.ErrorText;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.tls.HandshakePlanner.Plan;
import io.netty.buffer.ByteBufAllocator;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS configuration of a TCP listener, which starts the handshakes of its clients. Immutable.
 *
 * @param managedNames the names and wildcards, in lower case, for which the listener serves managed certificates
 */
public record TcpTermination(ServerTls tls, Set<String> managedNames) {
    private static final Logger log = LoggerFactory.getLogger(TcpTermination.class);

    public TcpTermination {
        managedNames = Set.copyOf(managedNames);
    }

    /** The response to a ClientHello. */
    public sealed interface Start {
        /**
         * Continue the handshake, and then {@link #check} the client.
         *
         * @param clientAuth the policy under which the client is asked for a certificate
         * @param isChallenge whether this is a TLS-ALPN-01 challenge, whose connection carries no data
         */
        record Handshake(TlsStream stream, @Nullable ClientAuthPolicy clientAuth, boolean isChallenge)
                implements Start {}

        /** Send the {@link HandshakeFailures#alert}, and close the connection. */
        record Rejected(TlsRejection reason) implements Start {}
    }

    /**
     * Selects the certificate for a client.
     *
     * @param received the client's bytes so far, which start with its ClientHello
     * @param serverName its SNI name; empty for none
     * @param managed null if the node manages no certificates
     * @param tickets null to let the TLS library generate the ticket keys
     * @param local the address that the client has connected to
     */
    public Start start(
            byte[] received,
            String serverName,
            @Nullable ManagedCertificates managed,
            @Nullable SessionTickets tickets,
            InetAddress local,
            ByteBufAllocator allocator) {
        Plan plan = new HandshakePlanner(tls, tls::names, this::settingsOf, managed, tickets, local)
                .plan(
                        serverName.isEmpty() ? null : serverName.toLowerCase(Locale.ROOT),
                        ClientHelloOffer.readRecords(received));
        try {
            return follow(plan, received, allocator);
        } catch (SSLException e) {
            log.warn("Cannot use a certificate: {}", ErrorText.of(e));
            return new Start.Rejected(TlsRejection.OTHER);
        }
    }

    private @Nullable HostTls settingsOf(String serverName) {
        String name = ManagedCertificates.canonical(serverName);
        return managedNames.contains(name) || managedNames.contains(ManagedCertificates.wildcardOf(name))
                ? new HostTls(/* hasIssuer= */ true, tls.clientAuth())
                : null;
    }

    private static Start follow(Plan plan, byte[] received, ByteBufAllocator allocator) throws SSLException {
        return switch (plan) {
            case Plan.Serve(var certificate, var parameters, var clientAuth, var _, var tickets) ->
                new Start.Handshake(
                        new TlsStream(certificate.newEngine(allocator, parameters, clientAuth, tickets), received),
                        clientAuth,
                        /* isChallenge= */ false);
            case Plan.Challenge(var certificate) ->
                new Start.Handshake(
                        new TlsStream(
                                certificate.newEngine(
                                        allocator,
                                        TlsParameters.ALPN_CHALLENGE,
                                        /* clientAuth= */ null,
                                        /* tickets= */ null),
                                received),
                        /* clientAuth= */ null,
                        /* isChallenge= */ true);
            case Plan.Reject(var reason) -> new Start.Rejected(reason);
            case Plan.Missing missing -> follow(missing.otherwise(), received, allocator);
        };
    }

    /**
     * Returns why the client of a completed handshake must be rejected, or null. The handshake's own verification does
     * not suffice: a resumed one has none, and the configuration may have changed since it began.
     */
    public @Nullable TlsRejection check(Start.Handshake completed, long epochMillis) {
        ClientAuthPolicy policy = tls.clientAuth();
        if (policy == null) {
            return null;
        }
        ClientAuthPolicy negotiated = completed.clientAuth();
        return new DownstreamTls(
                        CertificateScope.ANY,
                        negotiated == null ? null : negotiated.id(),
                        DownstreamTls.peerCertificates(completed.stream().session()))
                .check(policy, epochMillis);
    }
}
