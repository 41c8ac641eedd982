package io.headgate.dns.server;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;

/** The I/O mechanism by which the DNS server receives datagrams: epoll or NIO. */
public enum DnsTransport {
    /** {@link #EPOLL} where it works, otherwise {@link #NIO}. */
    AUTO,
    /** Linux: a socket for each worker, datagrams received and sent in batches. */
    EPOLL,
    /** Everywhere: one socket for each address. */
    NIO;

    /** The transport this one stands for. */
    DnsTransport resolve() {
        if (this != AUTO) {
            return this;
        }
        return Epoll.isAvailable() ? EPOLL : NIO;
    }

    /** Why this transport cannot be used here, or an empty string. */
    String unavailability() {
        Throwable cause = this == EPOLL ? Epoll.unavailabilityCause() : null;
        return cause == null ? "" : String.valueOf(cause.getMessage());
    }

    IoHandlerFactory ioHandlerFactory() {
        return switch (resolve()) {
            case EPOLL -> EpollIoHandler.newFactory();
            case NIO, AUTO -> NioIoHandler.newFactory();
        };
    }
}
