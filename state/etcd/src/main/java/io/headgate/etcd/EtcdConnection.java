package io.headgate.etcd;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one etcd v3 endpoint, opened at the first call and reopened after a failure. It never retries a
 * request, because only the caller knows whether that is safe. Thread-safe.
 */
public final class EtcdConnection implements AutoCloseable {
    /** A range may be as large as all that is stored: who asks for one wants it. */
    private static final int MOST_ANSWER_BYTES = Integer.MAX_VALUE;

    private final ManagedChannel channel;

    private EtcdConnection(ManagedChannel channel) {
        this.channel = channel;
    }

    /**
     * A connection that is not made yet.
     *
     * @param tls null for plain text
     * @throws IOException naming the file of TLS that cannot be used
     */
    public static EtcdConnection to(String host, int port, @Nullable EtcdClientTls tls) throws IOException {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(host, port).maxInboundMessageSize(MOST_ANSWER_BYTES);
        if (tls == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(tls.context());
        }
        return new EtcdConnection(builder.build());
    }

    /**
     * Asks, and waits for the answer.
     *
     * @throws StatusRuntimeException what the server, or the way there, had against it
     */
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return ClientCalls.blockingUnaryCall(
                channel,
                method,
                CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS),
                request);
    }

    /**
     * Asks, and waits for each of many answers as it is taken: what is not taken stays with the server.
     *
     * @param patience for each of them; all together may take as long as they like
     * @return throws {@link StatusRuntimeException} where the stream breaks or stops
     */
    public <Q, R> Iterator<R> stream(MethodDescriptor<Q, R> method, Q request, Duration patience) {
        return new Answers<>(
                ClientCalls.blockingV2ServerStreamingCall(channel, method, CallOptions.DEFAULT, request), patience);
    }

    /** Confined to one thread. */
    private static final class Answers<R> implements Iterator<R> {
        private final BlockingClientCall<?, R> call;
        private final Duration patience;
        private boolean isOver;

        /** Null: the next one was not waited for yet, or there is none. */
        private @Nullable R next;

        Answers(BlockingClientCall<?, R> call, Duration patience) {
            this.call = call;
            this.patience = patience;
        }

        @Override
        public boolean hasNext() {
            if (next == null && !isOver) {
                next = read();
                isOver = next == null;
            }
            return next != null;
        }

        private @Nullable R read() {
            try {
                return call.read(patience.toNanos(), TimeUnit.NANOSECONDS);
            } catch (StatusException e) {
                throw new StatusRuntimeException(e.getStatus(), e.getTrailers());
            } catch (TimeoutException e) {
                String why = "no response within " + patience.toMillis() + " ms";
                call.cancel(why, e);
                throw Status.DEADLINE_EXCEEDED.withDescription(why).asRuntimeException();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                call.cancel("interrupted", e);
                throw Status.CANCELLED.withDescription("interrupted").asRuntimeException();
            }
        }

        @Override
        public R next() {
            R its = hasNext() ? next : null;
            if (its == null) {
                throw new NoSuchElementException("no more responses");
            }
            next = null;
            return its;
        }
    }

    /** A call for whoever drives it. */
    public <Q, R> ClientCall<Q, R> open(MethodDescriptor<Q, R> method) {
        return channel.newCall(method, CallOptions.DEFAULT);
    }

    /** Breaks off what is under way. */
    @Override
    public void close() {
        channel.shutdownNow();
    }
}
