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
 * <p>Netty 4.2.20 and before, since its pull request 16689, takes a descriptor out of the epoll set when the last event
 * is unsubscribed and then changes it as if it were still there, which fails. That happens to a half-closed connection:
 * once the client has ended its side there is nothing to wait for, until a response does not fit into the socket's
 * buffer. Such a response was cut off.
 *
 * <p>Here the descriptor is left in the set, subscribed to nothing but edges: the kernel reports errors and hang-ups
 * whether asked or not, and by edges it does so once instead of for ever. To be removed when Netty adds descriptors
 * again that it has taken out.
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
        return new LastingRegistration(epoll.register(handle));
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

    private static final class LastingRegistration implements IoRegistration {
        private final IoRegistration registration;
        /** Whether the descriptor is in the epoll set: not before the first event is wanted. */
        private boolean added;

        LastingRegistration(IoRegistration registration) {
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
