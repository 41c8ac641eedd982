/**
 * HTTP/2 connections (RFC 9113). {@code Http2Connection} implements framing and flow control for both ends. {@code
 * Http2DownstreamConnection} serves clients, within the bounds of {@code Http2FloodLimiter} and {@code
 * Http2ConcurrencyLimiter}; {@code Http2UpstreamConnection} multiplexes requests to an endpoint.
 *
 * <h2>Design notes</h2>
 *
 * <p><b>The HTTP/1 and HTTP/2 codecs are Headgate's own.</b> HAProxy spends 18 to 20 µs of CPU on a small HTTP/2
 * request, most of it on the upstream connection. The objects of a general-purpose codec (a header map, a stream with
 * its priority tree, a promise per frame) do not fit into that budget. This codec writes headers into the head that the
 * HTTP/1 parser reads, and gathers the frames of one event loop iteration into one write. Netty's codecs would be used
 * if they came within 10% of these in the scenario {@code h2-128} of {@code bench/l7}.
 */
@NullMarked
package io.headgate.proxy.http2;

import org.jspecify.annotations.NullMarked;
