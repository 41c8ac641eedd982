package io.headgate.etcd;

import io.headgate.base.ErrorText;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Limits a gRPC logger to one single-line warning per {@link EtcdLimits#WARNING}. gRPC logs a stack trace for every
 * oversized message, which the client is told about anyway, and for every response that a client abandons, so any
 * client could fill the disk. Thread-safe.
 */
final class GrpcWarningFilter implements Filter {
    /**
     * Of refused messages, and of streams that break. Held on to: the JDK forgets loggers, and their filters with them,
     * that nobody holds.
     */
    private static final List<Logger> OF_GRPC = List.of(
            Logger.getLogger("io.grpc.netty.NettyServerStream"), Logger.getLogger("io.grpc.netty.NettyServerHandler"));

    private final LongSupplier nanoTime;
    private final AtomicLong nextNanos;

    GrpcWarningFilter(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.nextNanos = new AtomicLong(nanoTime.getAsLong());
    }

    /** Quietens gRPC, unless the program has its own filter. */
    static synchronized void ofGrpc() {
        for (Logger logger : OF_GRPC) {
            if (logger.getFilter() == null) {
                logger.setFilter(new GrpcWarningFilter(System::nanoTime));
            }
        }
    }

    @Override
    public boolean isLoggable(LogRecord warning) {
        if (warning.getLevel().intValue() < Level.WARNING.intValue()) {
            return true;
        }
        long nowNanos = nanoTime.getAsLong();
        long dueNanos = nextNanos.get();
        if (nowNanos - dueNanos < 0 || !nextNanos.compareAndSet(dueNanos, nowNanos + EtcdLimits.WARNING.toNanos())) {
            return false;
        }
        if (warning.getThrown() != null) {
            warning.setMessage(warning.getMessage() + ": " + ErrorText.of(warning.getThrown()));
            warning.setThrown(null);
        }
        return true;
    }
}
