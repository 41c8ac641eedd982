/**
 * Reports completed HTTP requests.
 *
 * <p>Each worker's {@code AccessLogWriter} renders JSON lines and passes them in batches to the {@code AccessLog};
 * docs/reference/access-log.md describes the fields. An {@code ExchangeObserver} receives every failed request and a
 * sample of the others as a {@code CompletedExchange}. Both are called on event loops and must not block.
 */
@NullMarked
package io.headgate.proxy.accesslog;

import org.jspecify.annotations.NullMarked;
