package io.headgate.proxy.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.headgate.base.AddressText;
import io.headgate.proxy.stats.TlsRejection;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Selects the certificate and the client certificate policy for a ClientHello, without I/O. A client that sends no SNI
 * name is taken to ask for the IP address that it has connected to, or for the listener's default name unless that
 * address has a managed certificate.
 *
 * <p>A host gets its managed certificate if it has an issuer or the listener has no files. Otherwise, and until that
 * certificate exists, the listener's own are served: those of its {@link ServerNameTable}, and else its files.
 */
public final class HandshakePlanner {
    private final ServerTls tls;
    private final Supplier<ServerNameTable> currentNames;
    private final Function<String, @Nullable HostTls> hosts;
    private final @Nullable ManagedCertificates managed;
    private final @Nullable SessionTickets tickets;
    private final InetAddress local;

    /** The response to a ClientHello. */
    sealed interface Plan {
        /** Continue the handshake, and then serve the client. */
        record Serve(
                ServerCertificate certificate,
                TlsParameters parameters,
                @Nullable ClientAuthPolicy clientAuth,
                CertificateScope scope,
                @Nullable SessionTickets tickets)
                implements Plan {}

        /** Continue the handshake of a TLS-ALPN-01 challenge, and then close the connection. */
        record Challenge(ServerCertificate certificate) implements Plan {}

        record Reject(TlsRejection reason) implements Plan {}

        /** Request a certificate for {@code name} and plan again. Without one, follow {@code otherwise}. */
        record Missing(ManagedCertificates managed, String name, Plan otherwise) implements Plan {}
    }

    /**
     * Creates the planner of one connection.
     *
     * @param currentNames returns the listener's table at the time of a request
     * @param hosts returns the settings of the listener's host for a name, or null if the name selects none
     * @param managed null if the node manages no certificates
     * @param tickets null to let the TLS library generate the ticket keys
     */
    public HandshakePlanner(
            ServerTls tls,
            Supplier<ServerNameTable> currentNames,
            Function<String, @Nullable HostTls> hosts,
            @Nullable ManagedCertificates managed,
            @Nullable SessionTickets tickets,
            InetAddress local) {
        this.tls = tls;
        this.currentNames = currentNames;
        this.hosts = hosts;
        this.managed = managed;
        this.tickets = tickets;
        this.local = local;
    }

    Plan plan(@Nullable String serverName, ClientHelloOffer offer) {
        List<String> protocols = tls.parameters().protocols();
        if (protocols.isEmpty() ? isChallenge(offer) : !offer.agreesOn(protocols)) {
            return challengeOrReject(serverName, offer);
        }
        String requested = serverName == null ? defaultName() : serverName;
        boolean hasSni = serverName != null;
        String name = requested == null ? localName() : requested;
        HostTls host = hosts.apply(name);
        ClientAuthPolicy clientAuth = host == null ? tls.clientAuth() : host.clientAuth();
        byte[] sni = (requested == null ? "" : requested).getBytes(US_ASCII);
        ServerNameTable.Entry named = tls.names().find(sni);
        if (managed == null || host == null || ((named != null || tls.hasFiles()) && !host.hasIssuer())) {
            return own(requested, hasSni, sni, named, offer, clientAuth);
        }
        String canonical = ManagedCertificates.canonical(name);
        ManagedCertificates.Match match = managed.find(canonical);
        if (match != null) {
            var scope = serverName == null ? CertificateScope.ANY : new CertificateScope.Managed(match.name());
            return new Plan.Serve(match.certificate(), tls.parameters(), clientAuth, scope, tickets);
        }
        Plan fallback = own(requested, hasSni, sni, named, offer, clientAuth);
        boolean isMissing =
                hasSni && host.hasIssuer() && named == null && !tls.selector().covers(sni);
        return isMissing ? new Plan.Missing(managed, canonical, fallback) : fallback;
    }

    private static boolean isChallenge(ClientHelloOffer offer) {
        return offer.protocols().equals(TlsParameters.ALPN_CHALLENGE.protocols());
    }

    private Plan challengeOrReject(@Nullable String serverName, ClientHelloOffer offer) {
        if (managed != null && serverName != null && isChallenge(offer)) {
            ServerCertificate challenge = managed.alpnChallenge(ManagedCertificates.canonical(serverName));
            if (challenge != null) {
                return new Plan.Challenge(challenge);
            }
        }
        return new Plan.Reject(TlsRejection.APPLICATION_PROTOCOL);
    }

    /** Serves the certificate of {@code named}, or without an entry one from the files. */
    private Plan own(
            @Nullable String requested,
            boolean hasSni,
            byte[] sni,
            ServerNameTable.@Nullable Entry named,
            ClientHelloOffer offer,
            @Nullable ClientAuthPolicy clientAuth) {
        if (named != null) {
            ServerCertificate certificate = named.choose(offer);
            return certificate == null
                    ? new Plan.Reject(TlsRejection.UNRECOGNIZED_NAME)
                    : new Plan.Serve(
                            certificate,
                            tls.parameters(),
                            clientAuth,
                            new CertificateScope.ByName(currentNames, sni),
                            tickets);
        }
        if (!tls.hasFiles()) {
            return new Plan.Reject(TlsRejection.UNRECOGNIZED_NAME);
        }
        int index = tls.selector().choose(requested, offer);
        CertificateScope scope;
        if (!tls.names().isEmpty()) {
            scope = new CertificateScope.ByName(currentNames, sni);
        } else {
            scope = hasSni ? new CertificateScope.FromFile(tls.selector(), index) : CertificateScope.ANY;
        }
        return new Plan.Serve(tls.file(index), tls.parameters(), clientAuth, scope, tickets);
    }

    private @Nullable String defaultName() {
        String name = tls.defaultName();
        return name == null || (managed != null && managed.find(ManagedCertificates.canonical(localName())) != null)
                ? null
                : name;
    }

    /** Returns the local address in the format of a Host header. */
    private String localName() {
        String address = AddressText.of(local);
        return address.indexOf(':') < 0 ? address : "[" + address + "]";
    }
}
