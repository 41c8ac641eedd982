/**
 * HTTP/1 connections: {@code Http1Downstream} for clients and {@code Http1Upstream} for endpoints, with chunked coding,
 * upgrades and lingering close. The parser is in {@code io.headgate.http}.
 *
 * <p>{@code Http1Downstream} passes a connection that begins with the HTTP/2 preface to {@code
 * io.headgate.proxy.http2}, whose design notes explain why the proxy does not use Netty's HTTP codecs.
 */
@NullMarked
package io.headgate.proxy.http1;

import org.jspecify.annotations.NullMarked;
