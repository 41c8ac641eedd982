/**
 * The protobuf messages of OTLP (opentelemetry/proto/trace/v1), written and read without a protobuf runtime. Spans
 * follow the stable semantic conventions for HTTP.
 */
@NullMarked
package io.headgate.tracing.otlp;

import org.jspecify.annotations.NullMarked;
