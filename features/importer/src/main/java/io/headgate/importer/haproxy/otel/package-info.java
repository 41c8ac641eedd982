/** Translates the files of HAProxy's OpenTelemetry filters. */
@NullMarked
package io.headgate.importer.haproxy.otel;

import org.jspecify.annotations.NullMarked;
