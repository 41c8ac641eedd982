/**
 * Reports completed HTTP requests.
 *
 * <p>An {@code AccessLogPlan} assigns logs to hosts and routes. When a request arrives, the worker's {@code
 * AccessLogWriter} saves what those logs need in a {@code LoggedRequest}. When it ends, {@code JsonLogLine} or a {@code
 * LogTemplate} renders each line, and the lines go to their {@code AccessLog}s in batches. docs/reference/access-log.md
 * describes the formats.
 *
 * <p>Secret query parameters are masked when the request is saved, not when a line is rendered. No variable can
 * therefore reveal one, even through a map or in another encoding.
 *
 * <p>An {@code ExchangeObserver} receives every failed request and a sample of the others as a {@code
 * CompletedExchange}. Logs and observers are called on event loops and must not block.
 */
@NullMarked
package io.headgate.proxy.accesslog;

import org.jspecify.annotations.NullMarked;
