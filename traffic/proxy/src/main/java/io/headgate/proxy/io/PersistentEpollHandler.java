package io.headgate.proxy.io;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;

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
 * hang-ups, and edge triggering makes it do so once instead of continuously. Remove this class once Netty adds such
 * descriptors again.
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
        return new PersistentRegistration(epoll.register(handle));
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
        /** Whether the descriptor is in the epoll set. False until the first non-empty interest set. */
        private boolean added;

        PersistentRegistration(IoRegistration registration) {
            this.registration = registration;
        }

        @Override
        public long submit(IoOps ops) {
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
