package io.headgate.proxy.l4;

import io.headgate.proxy.resolve.AddressSelector.AddressState;
import io.headgate.proxy.upstream.UdpEvictionQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The untried addresses of a new UDP session's endpoint, and copies of the datagrams that it has sent. UDP has no
 * handshake: an address proves unreachable only by an ICMP error, after a datagram is lost. The copies then go to the
 * next address. Sans-I/O; confined to one event loop.
 */
final class UdpFallback {
    /** The memory that a client can occupy. It holds a DNS query, a syslog message or QUIC's first flight. */
    private static final int MAX_BYTES = 8192;

    /** An ICMP error takes one round trip. After this, the first datagrams have arrived and must not be repeated. */
    private static final long MAX_AGE_NANOS = 1_000_000_000L;

    private final Iterator<AddressState> untried;
    private final List<byte[]> datagrams = new ArrayList<>(1);
    private long firstSentNanos;
    private int bytes;

    UdpFallback(List<AddressState> untried) {
        this.untried = untried.iterator();
    }

    /** Copies a datagram that was sent. Returns false if it exceeds the limits, which ends the use of this fallback. */
    boolean keep(ByteBuf buffer, int index, int length, long nowNanos) {
        if (datagrams.isEmpty()) {
            firstSentNanos = nowNanos;
        }
        bytes += length;
        if (bytes > MAX_BYTES
                || datagrams.size() == UdpEvictionQueue.SHORT_SESSION_DATAGRAMS
                || nowNanos - firstSentNanos > MAX_AGE_NANOS) {
            return false;
        }
        datagrams.add(ByteBufUtil.getBytes(buffer, index, length));
        return true;
    }

    /** Returns the copies, oldest first. */
    List<byte[]> datagrams() {
        return datagrams;
    }

    /** Returns each address that the endpoint still has once, and then null. */
    @Nullable
    AddressState nextAddress() {
        while (untried.hasNext()) {
            AddressState next = untried.next();
            if (!next.isGone()) {
                return next;
            }
        }
        return null;
    }
}
