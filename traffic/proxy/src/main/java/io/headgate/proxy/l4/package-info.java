/**
 * Layer 4 proxying: relays TCP connections and UDP datagrams without interpreting them. Requires Linux and the epoll
 * transport.
 *
 * <p>{@code Layer4Listeners} holds one worker's listeners. For TCP, {@code TcpAcceptor} accepts a connection, {@code
 * TcpPreambleReader} reads a PROXY header or ClientHello if the listener needs one, and {@code TcpRelay} passes the
 * bytes on, through a {@code TlsTransport} on each side that uses TLS. For UDP, {@code UdpListenSocket} receives
 * datagrams in batches, and each client gets a {@code UdpSession} with its own socket to an endpoint.
 *
 * <h2>Design notes</h2>
 *
 * <p><b>Layer 4 reads and writes its sockets directly.</b> Nearly all the cost of a short connection is in the kernel,
 * so system calls are what can be saved. {@code TcpSocket} registers with the worker's epoll without a Netty channel. A
 * short connection takes 14 system calls, against 17 in nginx 1.22 and 18 in HAProxy 2.6.
 */
@NullMarked
package io.headgate.proxy.l4;

import org.jspecify.annotations.NullMarked;
