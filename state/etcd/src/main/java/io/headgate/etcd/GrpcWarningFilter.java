package io.headgate.etcd;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Lets a logger warn once in {@link EtcdLimits#WARNING}, in one line. gRPC warns with a stack trace of each message
 * that it refuses as too large, which the client is told anyhow, and of each answer that its client does not want to
 * the end: any client could fill a disk with them. Any thread.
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
            warning.setMessage(warning.getMessage() + ": " + warning.getThrown());
            warning.setThrown(null);
        }
        return true;
    }
}
