package io.headgate.replica;

import io.headgate.replica.disk.DurationHistogram;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The metrics of the connection to one peer. Written by the member's event loop, read by any thread. */
public final class PeerLinkStats {
    private final long member;
    private final AtomicLong droppedMessages = new AtomicLong();
    private final DurationHistogram roundTrips = new DurationHistogram();

    PeerLinkStats(long member) {
        this.member = member;
    }

    public long member() {
        return member;
    }

    /** Messages that were not sent, because there was no connection or its buffer was full. */
    public long droppedMessages() {
        return droppedMessages.get();
    }

    /** Samples of the kernel's smoothed TCP round-trip time; empty without the epoll transport. */
    public DurationHistogram roundTrips() {
        return roundTrips;
    }

    void dropped() {
        droppedMessages.incrementAndGet();
    }

    /** The peer protocol has no echo, and TCP measures the same path without one. */
    void sampleRoundTrip(Channel channel) {
        if (channel instanceof EpollSocketChannel socket) {
            try {
                roundTrips.add(TimeUnit.MICROSECONDS.toNanos(socket.tcpInfo().rtt()));
            } catch (ChannelException _) {
                // The socket has just been closed, or the kernel lacks TCP_INFO: there is no sample.
            }
        }
    }
}
