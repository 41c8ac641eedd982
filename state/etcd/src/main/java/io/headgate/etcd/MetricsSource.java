package io.headgate.etcd;

import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Provides the body of {@code /metrics} on the client port. Called concurrently, and never on an event loop. */
@FunctionalInterface
public interface MetricsSource {
    /**
     * Writes all metrics.
     *
     * @param accept the request's {@code Accept} header, if it has one
     * @return the content type of the output
     */
    String write(@Nullable String accept, OutputStream out) throws IOException;
}
