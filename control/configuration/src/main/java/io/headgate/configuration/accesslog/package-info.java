/**
 * Reads the key {@code access-log} of the top level, of hosts and of routes into one {@code AccessLogConfig}.
 *
 * <p>Logs are no part of a compiled route, so the routes of a host that names a log file can still be reused at a
 * reload, while the file is checked against {@code node.files} every time.
 */
@NullMarked
package io.headgate.configuration.accesslog;

import org.jspecify.annotations.NullMarked;
