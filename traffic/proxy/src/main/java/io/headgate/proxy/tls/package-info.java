/**
 * TLS termination for listeners, and the loading of the TLS library. TLS to endpoints is a property of a pool: see
 * {@code UpstreamTls} in {@code io.headgate.proxy.upstream}.
 *
 * <h2>A handshake</h2>
 *
 * <p>{@code ClientHelloHandler} reads the ClientHello, and {@code HandshakePlanner} selects a {@code ServerCertificate}
 * and a {@code ClientAuthPolicy} by its SNI name. The certificate comes from the node's {@code ManagedCertificates},
 * which change without a new snapshot, or from the files in the listener's {@code ServerTls}. The handler may first
 * wait for an on-demand certificate. It then installs the library's handshake handler.
 *
 * <p>A TCP listener has no Netty channel. Its {@code TcpTermination} asks the same planner, and returns a {@code
 * TlsStream}, which the relay drives. Relays also use that class for TLS to endpoints.
 *
 * <h2>Client certificates</h2>
 *
 * <p>The SNI name and a request's host can differ, sessions are resumed, and connections outlive CRLs. So the handshake
 * only collects the client's chain and rejects a bad one early. {@code DownstreamTls} makes the decision, for each
 * request whose host has a policy: the connection must have been negotiated under that policy, and the chain must
 * verify against its current version. {@code ClientChainVerifier} and {@code RevocationLists} use the configured files
 * alone, and never the network.
 *
 * <h2>Session resumption</h2>
 *
 * <p>{@code SessionTickets} derives each context's ticket keys from the node's secrets and the context's {@code
 * SessionScope}, so a ticket can be decrypted only under the same certificate and the same version of a policy. The
 * node rotates and shares those secrets: see {@code io.headgate.fleet.tickets}.
 */
@NullMarked
package io.headgate.proxy.tls;

import org.jspecify.annotations.NullMarked;
