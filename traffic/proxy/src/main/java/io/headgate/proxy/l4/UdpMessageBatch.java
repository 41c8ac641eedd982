package io.headgate.proxy.l4;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.headgate.libc.CLibrary;
import io.headgate.libc.Errno;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The message headers of one recvmmsg(2) or sendmmsg(2) call on 64-bit Linux. Confined to one event loop.
 *
 * <p>A reply must leave from the address that the request was sent to (RFC 1122, section 4.1.3.5). On a wildcard socket
 * that takes the control messages {@code IP_PKTINFO} and {@code IPV6_PKTINFO}, which Netty and the JDK do not support.
 */
public final class UdpMessageBatch {
    /** The maximum number of datagrams per system call. */
    public static final int SIZE = 16;

    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int SOL_SOCKET = 1;
    private static final int SO_DOMAIN = 39;
    private static final int IPPROTO_IP = 0;
    private static final int IP_PKTINFO = 8;
    private static final int IP_FREEBIND = 15;
    private static final int IPPROTO_IPV6 = 41;
    private static final int IPV6_RECVPKTINFO = 49;
    private static final int IPV6_PKTINFO = 50;
    private static final int IPPROTO_UDP = 17;
    private static final int UDP_SEGMENT = 103;
    private static final int MSG_DONTWAIT = 0x40;

    // struct mmsghdr
    private static final int HEADER_BYTES = 64;
    private static final int MSG_NAME = 0;
    private static final int MSG_NAMELEN = 8;
    private static final int MSG_IOV = 16;
    private static final int MSG_IOVLEN = 24;
    private static final int MSG_CONTROL = 32;
    private static final int MSG_CONTROLLEN = 40;
    private static final int MSG_LEN = 56;

    // struct iovec
    private static final int VECTOR_BYTES = 16;
    private static final int IOV_LEN = 8;

    // struct sockaddr_in and sockaddr_in6
    private static final int NAME_BYTES = 32;
    private static final int SIN_PORT = 2;
    private static final int SIN_ADDR = 4;
    private static final int SIN6_ADDR = 8;
    private static final int SIN6_SCOPE_ID = 24;

    // struct cmsghdr, followed by in_pktinfo or in6_pktinfo. A dual-stack socket receives both for IPv4.
    private static final int CONTROL_BYTES = 80;
    private static final int CMSG_LEVEL = 8;
    private static final int CMSG_TYPE = 12;
    private static final int CMSG_DATA = 16;
    private static final int IPI_SPEC_DST = CMSG_DATA + 4;
    private static final int IPI_END = CMSG_DATA + 12;
    private static final int IPI6_IFINDEX = CMSG_DATA + 16;
    private static final int IPI6_END = CMSG_DATA + 20;

    private static final int V4_BYTES = 4;
    private static final int V6_BYTES = 16;

    private static final ValueLayout.OfShort PORT = JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN);
    private static final FunctionDescriptor TRANSFER =
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_INT);
    private static final MethodHandle RECVMMSG =
            CLibrary.linkWithErrno("recvmmsg", TRANSFER.appendArgumentLayouts(JAVA_LONG));
    private static final MethodHandle SENDMMSG = CLibrary.linkWithErrno("sendmmsg", TRANSFER);

    private final Arena arena = Arena.ofAuto();
    private final MemorySegment callState = Errno.allocate(arena);
    private final MemorySegment headers = arena.allocate(SIZE * HEADER_BYTES, Long.BYTES);
    private final MemorySegment vectors = arena.allocate(SIZE * VECTOR_BYTES, Long.BYTES);
    private final MemorySegment names = arena.allocate(SIZE * NAME_BYTES, Long.BYTES);
    private final MemorySegment controls = arena.allocate(SIZE * CONTROL_BYTES, Long.BYTES);

    public UdpMessageBatch() {
        for (long i = 0; i < SIZE; i++) {
            long header = i * HEADER_BYTES;
            headers.set(JAVA_LONG, header + MSG_NAME, names.address() + i * NAME_BYTES);
            headers.set(JAVA_LONG, header + MSG_IOV, vectors.address() + i * VECTOR_BYTES);
            headers.set(JAVA_LONG, header + MSG_IOVLEN, 1);
            headers.set(JAVA_LONG, header + MSG_CONTROL, controls.address() + i * CONTROL_BYTES);
        }
    }

    /** Makes the kernel report the {@link #localAddress} of each datagram that {@code socket} receives. */
    public static void reportLocalAddresses(Socket socket) throws IOException {
        socket.setIntOpt(IPPROTO_IP, IP_PKTINFO, 1);
        if (socket.getIntOpt(SOL_SOCKET, SO_DOMAIN) == AF_INET6) {
            socket.setIntOpt(IPPROTO_IPV6, IPV6_RECVPKTINFO, 1);
            // Otherwise IPv6 rejects a source address that is local only through a route (AnyIP).
            socket.setIntOpt(IPPROTO_IP, IP_FREEBIND, 1);
        }
    }

    /**
     * Receives up to {@link #SIZE} datagrams without blocking.
     *
     * @param payloads the memory address of {@link #SIZE} consecutive slots of {@code slotBytes} each
     * @return the number of datagrams, or the negated errno
     */
    public int receive(int descriptor, long payloads, int slotBytes) {
        for (int i = 0; i < SIZE; i++) {
            prepare(i, payloads + (long) i * slotBytes, slotBytes, CONTROL_BYTES);
        }
        try {
            return result((int) RECVMMSG.invokeExact(callState, descriptor, headers.address(), SIZE, MSG_DONTWAIT, 0L));
        } catch (Throwable e) {
            throw new IllegalStateException("recvmmsg", e);
        }
    }

    private void prepare(long index, long payload, int length, int controlBytes) {
        vectors.set(JAVA_LONG, index * VECTOR_BYTES, payload);
        vectors.set(JAVA_LONG, index * VECTOR_BYTES + IOV_LEN, length);
        headers.set(JAVA_INT, index * HEADER_BYTES + MSG_NAMELEN, NAME_BYTES);
        headers.set(JAVA_LONG, index * HEADER_BYTES + MSG_CONTROLLEN, controlBytes);
    }

    private int result(int returned) {
        return returned >= 0 ? returned : -Errno.read(callState);
    }

    /** Returns the length of a received datagram. */
    public int length(long index) {
        return headers.get(JAVA_INT, index * HEADER_BYTES + MSG_LEN);
    }

    /** Returns the sender of a received datagram. */
    public InetSocketAddress sender(long index) {
        long name = index * NAME_BYTES;
        InetAddress address = names.get(JAVA_SHORT, name) == AF_INET
                ? address(names, name + SIN_ADDR, V4_BYTES, 0)
                : address(names, name + SIN6_ADDR, V6_BYTES, names.get(JAVA_INT, name + SIN6_SCOPE_ID));
        return new InetSocketAddress(address, Short.toUnsignedInt(names.get(PORT, name + SIN_PORT)));
    }

    /** Returns the source address for replies to a received datagram, or null if the kernel is to choose it. */
    public @Nullable InetAddress localAddress(long index) {
        long at = index * CONTROL_BYTES;
        long end = at + headers.get(JAVA_LONG, index * HEADER_BYTES + MSG_CONTROLLEN);
        InetAddress local = null;
        for (; at + CMSG_DATA <= end; at += aligned(controls.get(JAVA_LONG, at))) {
            int level = controls.get(JAVA_INT, at + CMSG_LEVEL);
            int type = controls.get(JAVA_INT, at + CMSG_TYPE);
            if (level == IPPROTO_IP && type == IP_PKTINFO) {
                // Preferred to the IPv6 message: for a broadcast it has the address of the interface.
                local = address(controls, at + IPI_SPEC_DST, V4_BYTES, 0);
                break;
            }
            if (level == IPPROTO_IPV6 && type == IPV6_PKTINFO) {
                local = address(controls, at + CMSG_DATA, V6_BYTES, controls.get(JAVA_INT, at + IPI6_IFINDEX));
            }
        }
        return local == null || local.isAnyLocalAddress() || local.isMulticastAddress() ? null : local;
    }

    private static long aligned(long length) {
        return (length + Long.BYTES - 1) & -Long.BYTES;
    }

    /** Converts an IPv4-mapped address to IPv4, and applies {@code scope} to link-local IPv6 addresses only. */
    private static InetAddress address(MemorySegment segment, long at, int length, int scope) {
        byte[] bytes = new byte[length];
        MemorySegment.copy(segment, JAVA_BYTE, at, bytes, 0, length);
        try {
            InetAddress address = InetAddress.getByAddress(bytes);
            return address instanceof Inet6Address && address.isLinkLocalAddress()
                    ? Inet6Address.getByAddress(null, bytes, scope)
                    : address;
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address of " + length + " bytes", e);
        }
    }

    /**
     * Sets one datagram of the next {@link #send}.
     *
     * @param payload a memory address that stays valid until then
     * @param from the source address, or null if the kernel is to choose it
     */
    public void put(long index, long payload, int length, InetSocketAddress to, @Nullable InetAddress from) {
        // A dual-stack socket accepts sockaddr_in too.
        long name = index * NAME_BYTES;
        names.set(JAVA_LONG, name, 0);
        names.set(PORT, name + SIN_PORT, (short) to.getPort());
        if (to.getAddress() instanceof Inet6Address v6) {
            names.set(JAVA_SHORT, name, (short) AF_INET6);
            names.set(JAVA_INT, name + SIN6_SCOPE_ID, v6.getScopeId());
            copy(v6, names, name + SIN6_ADDR);
        } else {
            names.set(JAVA_SHORT, name, (short) AF_INET);
            copy(to.getAddress(), names, name + SIN_ADDR);
        }
        prepare(index, payload, length, from == null ? 0 : putSource(index * CONTROL_BYTES, from));
    }

    /** Returns whether the kernel can split a message into datagrams, which Linux does since 4.18. */
    public static boolean supportsSegments(Socket socket) {
        try {
            var _ = socket.getIntOpt(IPPROTO_UDP, UDP_SEGMENT);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Makes the kernel split a message that has been {@link #put} into datagrams of this size, and a shorter last. */
    public void segment(long index, int segmentBytes) {
        long used = aligned(headers.get(JAVA_LONG, index * HEADER_BYTES + MSG_CONTROLLEN));
        long at = index * CONTROL_BYTES + used;
        putControlHeader(at, CMSG_DATA + Short.BYTES, IPPROTO_UDP, UDP_SEGMENT);
        controls.set(JAVA_SHORT, at + CMSG_DATA, (short) segmentBytes);
        headers.set(JAVA_LONG, index * HEADER_BYTES + MSG_CONTROLLEN, used + aligned(CMSG_DATA + Short.BYTES));
    }

    /** Writes the control message that selects a source address, and returns its length. */
    private int putSource(long at, InetAddress from) {
        if (from instanceof Inet6Address v6) {
            putControlHeader(at, IPI6_END, IPPROTO_IPV6, IPV6_PKTINFO);
            copy(v6, controls, at + CMSG_DATA);
            controls.set(JAVA_INT, at + IPI6_IFINDEX, v6.getScopeId());
            return IPI6_END;
        }
        putControlHeader(at, IPI_END, IPPROTO_IP, IP_PKTINFO);
        controls.set(JAVA_INT, at + CMSG_DATA, /* any interface */ 0);
        copy(from, controls, at + IPI_SPEC_DST);
        return IPI_END;
    }

    private void putControlHeader(long at, int length, int level, int type) {
        controls.set(JAVA_LONG, at, length);
        controls.set(JAVA_INT, at + CMSG_LEVEL, level);
        controls.set(JAVA_INT, at + CMSG_TYPE, type);
    }

    private static void copy(InetAddress address, MemorySegment segment, long at) {
        byte[] bytes = address.getAddress();
        MemorySegment.copy(bytes, 0, segment, JAVA_BYTE, at, bytes.length);
    }

    /**
     * Sends the first {@code count} datagrams without blocking.
     *
     * @return the number that the kernel accepted, or the negated errno if it rejected the first
     */
    public int send(int descriptor, int count) {
        try {
            return result((int) SENDMMSG.invokeExact(callState, descriptor, headers.address(), count, MSG_DONTWAIT));
        } catch (Throwable e) {
            throw new IllegalStateException("sendmmsg", e);
        }
    }
}
