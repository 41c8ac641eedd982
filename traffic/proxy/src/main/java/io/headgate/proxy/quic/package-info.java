/**
 * The QUIC transport of HTTPS listeners (RFC 9000), on Netty's codec and the quiche library inside it.
 *
 * <h2>A packet</h2>
 *
 * <p>Each worker has a {@code QuicEndpoint} for each listener, with its own {@code SO_REUSEPORT} socket. The kernel
 * picks the socket by the client's address, which can change, so a connection ID names its endpoint and connection in
 * encrypted form ({@code ConnectionIds}). A packet for another worker's endpoint is passed to that loop. One for an
 * endpoint of the previous process goes through a {@code PacketRelay}, and that process still sends on its copy of the
 * socket. If neither exists, the client gets a stateless reset.
 *
 * <p>A {@code QuicConnection} holds back its output until the end of the loop's iteration, so that the responses of
 * several streams share packets. {@code PacketSender} then sends those of all connections in one system call.
 * The codec never sees a client's address, only the aliases of {@code ConnectionPaths}.
 *
 * <h2>A handshake</h2>
 *
 * <p>Netty needs a connection's TLS context before it has read the ClientHello, and cannot change the policy for client
 * certificates afterwards. So {@code QuicAcceptor} decrypts the first packets itself ({@code InitialPackets}), plans
 * the handshake as for TCP, and only then feeds them to the codec. It also validates addresses, with Retry packets.
 */
@NullMarked
package io.headgate.proxy.quic;

import org.jspecify.annotations.NullMarked;
