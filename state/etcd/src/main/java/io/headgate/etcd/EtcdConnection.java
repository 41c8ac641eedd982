package io.headgate.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.headgate.store.Unavailable;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one etcd v3 endpoint, opened at the first call and reopened after a failure. It repeats a
 * request only after a rejected token, because otherwise only the caller knows whether that is safe. Thread-safe.
 */
public final class EtcdConnection implements AutoCloseable {
    /** A range may be as large as all that is stored: who asks for one wants it. */
    private static final int MOST_ANSWER_BYTES = Integer.MAX_VALUE;

    /** A connection with a call in flight is pinged after this much silence. It is gRPC's minimum. */
    private static final Duration PING_INTERVAL = Duration.ofSeconds(10);

    /** A connection that leaves a ping or a probe unanswered for this long is replaced. */
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);

    /** The gRPC service config that tries a name's addresses in random order. */
    private static final Map<String, ?> SHUFFLED =
            Map.of("loadBalancingConfig", List.of(Map.of("pick_first", Map.of("shuffleAddressList", true))));

    private final Supplier<NettyChannelBuilder> builder;
    private final @Nullable EtcdClientTls tls;
    private final @Nullable EtcdLogin login;
    private final ManagedChannel channel;
    private final AuthenticatedChannel authenticated;

    private EtcdConnection(
            Supplier<NettyChannelBuilder> builder, @Nullable EtcdClientTls tls, @Nullable EtcdLogin login) {
        this.builder = builder;
        this.tls = tls;
        this.login = login;
        this.channel = builder.get().build();
        this.authenticated = new AuthenticatedChannel(channel, login, tls);
    }

    /**
     * Creates a connection without a login.
     *
     * @param tls null for plain text
     * @throws IOException naming the file of TLS that cannot be used
     */
    public static EtcdConnection to(String host, int port, @Nullable EtcdClientTls tls) throws IOException {
        return to(host, port, tls, /* login= */ null);
    }

    /**
     * Creates a connection that logs in when a call needs it.
     *
     * @param tls null for plain text
     * @param login null for none
     * @throws IOException naming the TLS file that is unusable
     */
    public static EtcdConnection to(String host, int port, @Nullable EtcdClientTls tls, @Nullable EtcdLogin login)
            throws IOException {
        return to(host, port, tls == null ? null : tls.context(), tls, login);
    }

    /** Creates a connection with a context that was loaded from {@code tls}. */
    static EtcdConnection to(
            String host,
            int port,
            @Nullable SslContext context,
            @Nullable EtcdClientTls tls,
            @Nullable EtcdLogin login) {
        return new EtcdConnection(() -> builder(host, port, context), tls, login);
    }

    private static NettyChannelBuilder builder(String host, int port, @Nullable SslContext context) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(host, port)
                .maxInboundMessageSize(MOST_ANSWER_BYTES)
                .keepAliveTime(PING_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(PING_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        return context == null ? builder.usePlaintext() : builder.sslContext(context);
    }

    /**
     * Creates another connection to the same endpoint. It tries a name's addresses in random order, because gRPC would
     * wait for a silent first address every time.
     */
    EtcdConnection spare() {
        return new EtcdConnection(() -> builder.get().defaultServiceConfig(SHUFFLED), tls, login);
    }

    /**
     * Sends a request and waits for its response.
     *
     * @param timeout includes the time for a login
     * @throws EtcdAccessDenied if the login fails or the user lacks a permission
     * @throws StatusRuntimeException for any other error from the server or the connection
     */
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        CallOptions options = within(timeout);
        return authenticated.call(
                method, request, options, next -> ClientCalls.blockingUnaryCall(next, method, options, request));
    }

    private static CallOptions within(Duration timeout) {
        return CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Sends a request and waits for the first of many responses. The others stay on the server until they are taken.
     *
     * @param patience the timeout for each response; the whole stream has none
     * @return an iterator that throws {@link StatusRuntimeException} if the stream breaks or stalls
     * @throws StatusRuntimeException if that happens before the first response
     */
    public <Q, R> Iterator<R> stream(MethodDescriptor<Q, R> method, Q request, Duration patience) {
        return authenticated.call(method, request, within(patience), next -> {
            var answers = new Answers<R>(
                    ClientCalls.blockingV2ServerStreamingCall(next, method, CallOptions.DEFAULT, request), patience);
            // A rejected token shows at the first read.
            boolean _ = answers.hasNext();
            return answers;
        });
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
                BlockingCalls.cancel(call, why, e);
                throw Status.DEADLINE_EXCEEDED.withDescription(why).asRuntimeException();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                BlockingCalls.cancel(call, "interrupted", e);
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

    /** Creates a call that the caller drives. It has the token of the last {@link #call}, and does not log in. */
    public <Q, R> ClientCall<Q, R> open(MethodDescriptor<Q, R> method) {
        return authenticated.current().newCall(method, CallOptions.DEFAULT);
    }

    AuthenticatedChannel authenticated() {
        return authenticated;
    }

    /** Returns the channel that sends no token. */
    Channel channel() {
        return channel;
    }

    /**
     * Checks with a linearizable read that the member responds and has a quorum. A denied read counts as a success,
     * because members check for a leader first.
     *
     * @throws Unavailable if the check fails
     */
    void probe() {
        var headers = new Metadata();
        headers.put(RequireLeaderInterceptor.HAS_LEADER, "true");
        Channel requiringLeader = ClientInterceptors.intercept(
                authenticated.current(), MetadataUtils.newAttachHeadersInterceptor(headers));
        var request = EtcdReads.revisionRequest(/* serializable= */ false);
        resetBackoff();
        try {
            ClientCalls.blockingUnaryCall(requiringLeader, EtcdMethods.RANGE, within(PING_TIMEOUT), request);
        } catch (StatusRuntimeException failed) {
            if (failed.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                // After a partition, a new connection works at once, while this one waits for TCP's backoff.
                disconnect();
            }
            if (AuthRejection.of(failed.getStatus().getDescription()) == null
                    && EtcdFailure.of(failed, request, /* hasLeft= */ false, /* newest= */ 0)
                            instanceof Unavailable unavailable) {
                throw unavailable;
            }
        }
    }

    /** Closes the socket once its calls have ended. The next call resolves the name again and opens a new socket. */
    void disconnect() {
        channel.enterIdle();
    }

    /** Lets a failed connection try again now. gRPC's own backoff grows to two minutes. */
    void resetBackoff() {
        channel.resetConnectBackoff();
    }

    /** Breaks off what is under way. */
    @Override
    public void close() {
        channel.shutdownNow();
    }
}
