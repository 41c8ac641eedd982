/**
 * Delivers access log lines to files, standard output and syslog, without ever blocking a worker.
 *
 * <p>Each {@code LogDestination} queues its batches, within a budget for the node, and writes them to its {@code
 * LogOutput}. The {@code LogWriterPool} does that for all destinations on one thread, and adds a thread for each that
 * blocks. A thread per destination would not scale to a log per host, and virtual threads pin their carriers while a
 * disk hangs.
 */
@NullMarked
package io.headgate.node.accesslog;

import org.jspecify.annotations.NullMarked;
