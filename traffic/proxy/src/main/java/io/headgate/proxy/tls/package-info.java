/**
 * TLS termination for listeners, and the loading of the TLS library.
 *
 * <p>{@code ServerTls} holds a listener's certificates. {@code ClientHelloHandler} reads the ClientHello, has {@code
 * CertificateSelector} pick a certificate by SNI name and key type, and installs the handshake handler. TLS to
 * endpoints is a property of a pool: see {@code UpstreamTls} in {@code io.headgate.proxy.upstream}.
 */
@NullMarked
package io.headgate.proxy.tls;

import org.jspecify.annotations.NullMarked;
