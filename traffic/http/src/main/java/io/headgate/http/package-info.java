/**
 * Sans-I/O HTTP parsing and route matching. It parses HTTP/1 heads and body framing in place, translates HTTP/2 headers
 * into the same form, and selects a request's route.
 *
 * <h2>Guarantees</h2>
 *
 * <ul>
 *   <li><b>No ambiguity.</b> A message that two parsers might frame or route differently is rejected ({@code HeadError}
 *       gives the reason), so every backend reads a forwarded message in the same way.
 *   <li><b>Fragmentation does not matter.</b> Heads and chunks give the same result however their bytes are split, and
 *       a head sent byte by byte costs no more in total than one sent at once.
 *   <li><b>No allocation.</b> Parsers are reusable, results are offsets into the caller's array, and tables are queried
 *       with slices. The exceptions are regular expressions, query parameters with escapes, and buffer growth up to a
 *       limit.
 *   <li><b>Bounded work.</b> {@code HeadLimits} bounds heads, {@code ChunkedScanner} bounds the framing around the
 *       payload, and {@code RouteTable} bounds how much a regular expression may read.
 * </ul>
 *
 * <h2>The caller's duties, in order</h2>
 *
 * <ol>
 *   <li>Copy the received part of a head into an array and call {@code RequestHead.parse}. Call it again with more
 *       bytes while it returns {@code INCOMPLETE}. Enforce a timeout: this package has no clock.
 *   <li>On {@code INVALID}, respond with {@code HeadError.status()} and close the connection, because the start of the
 *       next message is unknown.
 *   <li>Reject CONNECT (which is parsed, in authority form), and respond to or forward {@code OPTIONS *}.
 *   <li>Look up the host in a {@code HostTable}. The host in the request target takes precedence over the Host header;
 *       the parser has already compared them.
 *   <li>Parse the path with {@code RequestPath}, and respond with 400 if it is rejected. Find the route, respond with
 *       400 if the path is ambiguous, and forward the path as {@code RequestPath} gives it.
 *   <li>Forward every header line except those for which {@code HeaderBlock.hopByHop} holds. Write a new Connection
 *       header, and Transfer-Encoding if the framing is chunked. Add {@code TE: trailers} again if
 *       {@code teTrailers()}, and the single Upgrade line if {@code upgradeRequested()}.
 *   <li>Forward the body according to its {@code BodyFraming}. Chunks may be forwarded unchanged, without extensions,
 *       up to {@code ChunkedScanner.next()} of each step that is not {@code INVALID}. Trailers must be rewritten
 *       from their parsed form.
 *   <li>Call {@code reset()} before the next message, and do not write to the array until then.
 * </ol>
 *
 * <p>HTTP/2 uses the same parsers. {@code HpackDecoder} decodes a header block into an {@code Http2HeadTranslator},
 * which writes it as an HTTP/1 head for {@code RequestHead} or {@code ResponseHead} to parse. {@code HpackEncoder}
 * encodes outgoing headers.
 *
 * <h2>Example</h2>
 *
 * {@snippet :
 * int past = head.parse(bytes, 0, received);
 * if (past == RequestHead.INCOMPLETE) {
 *     return; // call again with the same start and more bytes
 * }
 * if (past == RequestHead.INVALID) {
 *     respond(head.error().status());
 *     return;
 * }
 * RouteTable<Pool> routes = hosts.find(bytes, head.hostStart(), head.hostEnd());
 * boolean valid = path.parsePlain(bytes, head.pathStart(), head.pathEnd()) || path.parse(scratch);
 * Pool pool = valid && routes != null ? routes.find(head, path) : null;
 * }
 */
@NullMarked
package io.headgate.http;

import org.jspecify.annotations.NullMarked;
