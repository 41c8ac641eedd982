/**
 * The conversations of TCP health checks: send/expect steps, and the presets for PostgreSQL, MySQL and Redis. No I/O.
 * A {@code TcpScript} is the configuration, and a {@code ScriptRun} the state of one probe.
 *
 * <p>A failure's text goes to logs and to the status. It never contains what a script sends, which may be a password.
 * Of a reply it contains only the message of a preset's protocol error, so a check cannot be used to read a service.
 */
@NullMarked
package io.headgate.proxy.script;

import org.jspecify.annotations.NullMarked;
