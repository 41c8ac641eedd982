/**
 * FastCGI and uwsgi as upstream protocols. Both carry CGI's variables (RFC 3875) in place of a request head, and return
 * a loosely formatted response head.
 *
 * <p>{@code CgiUpstream} is the connection. It takes the same HTTP/1 head as any upstream stream, from which {@code
 * CgiVariables} derives the variables, and has a {@code CgiCodec} frame the request and unframe the response. {@code
 * CgiResponseParser} turns the response's head into an HTTP/1.1 head. These three do no I/O.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>One connection per request.</b> A worker of php-fpm or uWSGI serves one connection at a time, so an idle
 *       connection would take a worker away from all other event loops and nodes.
 *   <li><b>Bodies without a length are spooled before connecting.</b> Both servers need {@code CONTENT_LENGTH} first,
 *       and close a connection that stays silent for a few seconds. See {@code BufferedRequest}.
 * </ul>
 */
@NullMarked
package io.headgate.proxy.cgi;

import org.jspecify.annotations.NullMarked;
