package io.headgate.proxy.io;

import io.netty.channel.Channel;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import org.jspecify.annotations.Nullable;

/**
 * Wraps Netty's epoll handler so that a descriptor stays registered while it has no events of interest. Confined to one
 * event loop.
 *
 * <p>From its pull request 16689 through 4.2.20, Netty removes a descriptor from the epoll set when its interest set
 * becomes empty, and later tries to modify it instead of adding it, which fails. This affects half-closed connections:
 * after the client's FIN no event is of interest, until a response fills the send buffer. That response would be
 * truncated.
 *
 * <p>This wrapper keeps the descriptor in the set with only {@code EPOLLET}. The kernel always reports errors and
 * hang-ups, and edge triggering makes it do so once instead of continuously. Remove this once Netty adds such
 * descriptors again.
 *
 * <p>It also implements {@link HttpChannelOptions#deferEndOfInput}, because Netty has no option for {@code EPOLLRDHUP}.
 */
final class PersistentEpollHandler implements IoHandler {
    private final IoHandler epoll;

    private PersistentEpollHandler(IoHandler epoll) {
        this.epoll = epoll;
    }

    static IoHandlerFactory newFactory() {
        IoHandlerFactory factory = EpollIoHandler.newFactory();
        return executor -> new PersistentEpollHandler(factory.newHandler(executor));
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        Channel channel = handle instanceof Channel.Unsafe transport
                ? transport.voidPromise().channel()
                : null;
        return new PersistentRegistration(epoll.register(handle), channel);
    }

    @Override
    public void initialize() {
        epoll.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        return epoll.run(context);
    }

    @Override
    public void prepareToDestroy() {
        epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
        epoll.destroy();
    }

    @Override
    public void wakeup() {
        epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> handleType) {
        return epoll.isCompatible(handleType);
    }

    private static final class PersistentRegistration implements IoRegistration {
        private final IoRegistration registration;
        private final @Nullable Channel channel;
        /** Whether the descriptor is in the epoll set. False until the first non-empty interest set. */
        private boolean added;

        PersistentRegistration(IoRegistration registration, @Nullable Channel channel) {
            this.registration = registration;
            this.channel = channel;
        }

        @Override
        public long submit(IoOps requested) {
            IoOps ops = channel != null && HttpChannelOptions.defersEndOfInput(channel)
                    ? ((EpollIoOps) requested).without(EpollIoOps.EPOLLRDHUP)
                    : requested;
            boolean none = ops.equals(EpollIoOps.NONE);
            added |= !none;
            return registration.submit(none && added ? EpollIoOps.EPOLLET : ops);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature
        public <T> T attachment() {
            return registration.attachment();
        }

        @Override
        public boolean isValid() {
            return registration.isValid();
        }

        @Override
        public boolean cancel() {
            return registration.cancel();
        }
    }
}
