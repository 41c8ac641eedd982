/**
 * Event loop and socket facilities that all protocols of the proxy use: the choice of {@code IoTransport}, the {@code
 * TimerWheel}, socket options, detection of dead peers, the file descriptor reserve and {@code splice(2)} pipes.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Epoll is the default transport.</b> io_uring wins some scenarios of {@code bench/l7} and loses more, and
 *       many container runtimes forbid it.
 *   <li><b>Half-closed connections are served</b>: a client that shuts down its side still gets its response. That
 *       requires {@code PersistentEpollHandler}.
 * </ul>
 */
@NullMarked
package io.headgate.proxy.io;

import org.jspecify.annotations.NullMarked;
