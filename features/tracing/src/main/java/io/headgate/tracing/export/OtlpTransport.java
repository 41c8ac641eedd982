package io.headgate.tracing.export;

import io.headgate.tracing.otlp.SpanBatch;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** The connections to one collector. Thread-safe. */
interface OtlpTransport extends AutoCloseable {
    /** Far above what a status message needs. */
    int MAX_RESPONSE_BYTES = 1 << 20;

    /** Sends one request, and blocks for at most the collector's timeout. */
    ExportResult send(SpanBatch batch);

    /** Aborts the requests in flight, which then are retryable. */
    @Override
    void close();

    /** Returns a gzip stream at the fastest level. Spans are repetitive, so higher ones gain little. */
    static OutputStream gzip(OutputStream out) throws IOException {
        // Not anonymous: the line numbers of a generated constructor would differ with and without Error Prone.
        final class FastGzip extends GZIPOutputStream {
            FastGzip(OutputStream to) throws IOException {
                super(to, 1 << 14);
                def.setLevel(Deflater.BEST_SPEED);
            }
        }
        return new FastGzip(out);
    }
}
