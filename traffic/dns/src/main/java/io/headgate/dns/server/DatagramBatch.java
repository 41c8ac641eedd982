package io.headgate.dns.server;

import io.headgate.dns.steering.ClientAddress;
import io.headgate.libc.CLibrary;
import io.headgate.libc.Errno;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteOrder;

/**
 * A batch of UDP datagrams in native memory, laid out for recvmmsg(2) and sendmmsg(2) on 64-bit Linux, so that one
 * system call receives or sends many. Confined to one thread; nothing is allocated per datagram.
 *
 * <p>Netty makes these calls too, but with an object, an address and two buffers for each datagram, which its pipeline
 * then carries.
 *
 * <p>{@link #receive}, then for each datagram {@link #read} and perhaps {@link #reply}, then {@link #send}.
 */
final class DatagramBatch {
    /** Datagrams that one call receives or sends at most. */
    static final int SIZE = 64;

    /** What the kernel has not sent for another reason than that its queue is full. */
    private static final int FAILED = -1;

    private static final int PAUSE_MICROS = 20;
    private static final int DO_NOT_WAIT = 0x40; // MSG_DONTWAIT
    private static final int WAIT_FOR_ONE = 0x10000; // MSG_WAITFORONE
    private static final int SET_FLAGS = 4; // F_SETFL
    private static final int INET = 2; // AF_INET

    /** struct mmsghdr: a struct msghdr of 56 octets and the datagram's length. */
    private static final int HEADER_OCTETS = 64;

    private static final int NAME = 0;
    private static final int NAME_OCTETS = 8;
    private static final int VECTOR = 16;
    private static final int VECTORS = 24;
    private static final int LENGTH = 56;

    /** struct iovec: where octets stand, and how many. */
    private static final int VECTOR_OCTETS = 16;

    /** struct sockaddr_in6, rounded up; struct sockaddr_in is shorter. */
    private static final int ADDRESS_OCTETS = 32;

    private static final int ADDRESS_USED = 28;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;
    private static final ValueLayout.OfInt NETWORK_INT = INT.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfLong NETWORK_LONG = LONG.withOrder(ByteOrder.BIG_ENDIAN);

    // Addresses are numbers here, and errno is kept only where it matters: both are paid for at each call.
    private static final MethodHandle RECVMMSG =
            CLibrary.link("recvmmsg", FunctionDescriptor.of(INT, INT, LONG, INT, INT, LONG));
    private static final MethodHandle SENDMMSG =
            CLibrary.linkWithErrno("sendmmsg", FunctionDescriptor.of(INT, INT, LONG, INT, INT));
    private static final MethodHandle RECVFROM =
            CLibrary.link("recvfrom", FunctionDescriptor.of(LONG, INT, LONG, LONG, INT, LONG, LONG));
    private static final MethodHandle SENDTO =
            CLibrary.link("sendto", FunctionDescriptor.of(LONG, INT, LONG, LONG, INT, LONG, INT));
    private static final MethodHandle USLEEP = CLibrary.link("usleep", FunctionDescriptor.of(INT, INT));
    private static final MethodHandle FCNTL = CLibrary.linkWithErrno(
            "fcntl", FunctionDescriptor.of(INT, INT, INT, INT), Linker.Option.firstVariadicArg(2));

    /** Freed by the collector, with this batch; so whatever hands an address to the kernel uses the batch after it. */
    private final Arena arena = Arena.ofAuto();

    private final MemorySegment callState = Errno.allocate(arena);
    private final int queryOctets;
    private final int replyOctets;
    private final MemorySegment addresses = arena.allocate((long) SIZE * ADDRESS_OCTETS, 8);
    private final MemorySegment queries;
    private final MemorySegment queryHeaders;
    private final MemorySegment replies;
    private final MemorySegment replyHeaders;
    private final MemorySegment replyVectors;

    private int received;
    private int replied;

    /**
     * Makes one.
     *
     * @param queryOctets room for each datagram received; what is longer is cut off
     * @param replyOctets room for each datagram sent
     */
    DatagramBatch(int queryOctets, int replyOctets) {
        this.queryOctets = queryOctets;
        this.replyOctets = replyOctets;
        queries = arena.allocate((long) SIZE * queryOctets, 64);
        replies = arena.allocate((long) SIZE * replyOctets, 64);
        queryHeaders = arena.allocate((long) SIZE * HEADER_OCTETS, 64);
        replyHeaders = arena.allocate((long) SIZE * HEADER_OCTETS, 64);
        replyVectors = arena.allocate((long) SIZE * VECTOR_OCTETS, 64);
        MemorySegment queryVectors = arena.allocate((long) SIZE * VECTOR_OCTETS, 64);
        for (int i = 0; i < SIZE; i++) {
            connect(queryHeaders, queryVectors, i, queries.address() + (long) i * queryOctets);
            connect(replyHeaders, replyVectors, i, replies.address() + (long) i * replyOctets);
            queryVectors.set(LONG, (long) i * VECTOR_OCTETS + 8, queryOctets);
            queryHeaders.set(LONG, (long) i * HEADER_OCTETS + NAME, addresses.address() + (long) i * ADDRESS_OCTETS);
            queryHeaders.set(INT, (long) i * HEADER_OCTETS + NAME_OCTETS, ADDRESS_USED);
        }
    }

    private static void connect(MemorySegment headers, MemorySegment vectors, int index, long octets) {
        long vector = (long) index * VECTOR_OCTETS;
        vectors.set(LONG, vector, octets);
        headers.set(LONG, (long) index * HEADER_OCTETS + VECTOR, vectors.address() + vector);
        headers.set(LONG, (long) index * HEADER_OCTETS + VECTORS, 1);
    }

    /** Lets {@link #await} wait at a socket that was opened not to; all other calls say that they do not. */
    void letWait(int socket) throws IOException {
        int failed;
        try {
            failed = (int) FCNTL.invokeExact(callState, socket, SET_FLAGS, 0);
        } catch (Throwable e) {
            throw new IllegalStateException("fcntl", e);
        }
        if (failed != 0) {
            throw new IOException("fcntl: errno " + Errno.read(callState));
        }
    }

    /** Takes what has arrived at a socket, at most {@link #SIZE} datagrams. Returns how many; 0 if it fails. */
    int receive(int socket) {
        return receive(socket, DO_NOT_WAIT);
    }

    /** As {@link #receive}, but waits for the first one as long as the socket's receive timeout allows. */
    int await(int socket) {
        return receive(socket, WAIT_FOR_ONE);
    }

    /** As {@link #await}, but for one datagram: cheaper, as the kernel looks for no second one and reads no headers. */
    int awaitOne(int socket) {
        begin();
        long octets;
        try {
            octets = (long) RECVFROM.invokeExact(
                    socket,
                    queries.address(),
                    (long) queryOctets,
                    0,
                    addresses.address(),
                    queryHeaders.address() + NAME_OCTETS);
        } catch (Throwable e) {
            throw new IllegalStateException("recvfrom", e);
        }
        queryHeaders.set(INT, LENGTH, (int) octets);
        received = octets >= 0 ? 1 : 0;
        return received;
    }

    private int receive(int socket, int flags) {
        begin();
        try {
            received = Math.max(0, (int) RECVMMSG.invokeExact(socket, queryHeaders.address(), SIZE, flags, 0L));
        } catch (Throwable e) {
            throw new IllegalStateException("recvmmsg", e);
        }
        return received;
    }

    /** The kernel has written into the headers how long the last addresses were. */
    private void begin() {
        for (int i = 0; i < received; i++) {
            queryHeaders.set(INT, (long) i * HEADER_OCTETS + NAME_OCTETS, ADDRESS_USED);
        }
        replied = 0;
    }

    /** Blocks for a moment: some microseconds, and the 50 by which the kernel lets its timers be late. */
    void pause() {
        try {
            int _ = (int) USLEEP.invokeExact(PAUSE_MICROS);
        } catch (Throwable e) {
            throw new IllegalStateException("usleep", e);
        }
    }

    /** Copies a datagram that was received and the address it came from. Returns its length. */
    int read(int index, byte[] query, ClientAddress client) {
        int length = queryHeaders.get(INT, (long) index * HEADER_OCTETS + LENGTH);
        MemorySegment.copy(queries, ValueLayout.JAVA_BYTE, (long) index * queryOctets, query, 0, length);
        long address = (long) index * ADDRESS_OCTETS;
        if (addresses.get(ValueLayout.JAVA_SHORT, address) == INET) {
            client.setV4(addresses.get(NETWORK_INT, address + 4));
        } else {
            client.setV6(addresses.get(NETWORK_LONG, address + 8), addresses.get(NETWORK_LONG, address + 16));
        }
        return length;
    }

    /** Adds a datagram to where the one with {@code index} came from. */
    void reply(int index, byte[] response, int length) {
        MemorySegment.copy(response, 0, replies, ValueLayout.JAVA_BYTE, (long) replied * replyOctets, length);
        long header = (long) replied * HEADER_OCTETS;
        replyHeaders.set(LONG, header + NAME, addresses.address() + (long) index * ADDRESS_OCTETS);
        replyHeaders.set(INT, header + NAME_OCTETS, queryHeaders.get(INT, (long) index * HEADER_OCTETS + NAME_OCTETS));
        replyVectors.set(LONG, (long) replied * VECTOR_OCTETS + 8, length);
        replied++;
    }

    /** Returns a copy of the address that a datagram came from, for {@link #sendTo}. */
    byte[] sender(int index) {
        int octets = queryHeaders.get(INT, (long) index * HEADER_OCTETS + NAME_OCTETS);
        return addresses.asSlice((long) index * ADDRESS_OCTETS, octets).toArray(ValueLayout.JAVA_BYTE);
    }

    /** Sends one datagram outside a batch, from any thread. Returns whether the kernel has taken it. */
    static boolean sendTo(int socket, byte[] message, byte[] address) {
        try (Arena memory = Arena.ofConfined()) {
            long octets = memory.allocateFrom(ValueLayout.JAVA_BYTE, message).address();
            long to = memory.allocateFrom(ValueLayout.JAVA_BYTE, address).address();
            return (long) SENDTO.invokeExact(socket, octets, (long) message.length, DO_NOT_WAIT, to, address.length)
                    >= 0;
        } catch (Throwable e) {
            throw new IllegalStateException("sendto", e);
        }
    }

    /** Sends what was added. Returns how many datagrams the kernel did not take; they are gone. */
    int send(int socket) {
        int sent = 0;
        int refused = 0;
        while (sent + refused < replied) {
            int from = sent + refused;
            int taken;
            try {
                taken = replied == 1 ? sendOne(socket) : sendFrom(socket, from);
            } catch (Throwable e) {
                throw new IllegalStateException("sendmmsg or sendto", e);
            }
            if (taken == 0) {
                // The kernel's queue is full. Whoever asked will ask again; waiting would only make the queue older.
                refused = replied - sent;
            } else if (taken == FAILED) {
                // The first of them cannot be sent, to a client without a route, say. The others can.
                refused++;
            } else {
                sent += taken;
            }
        }
        replied = 0;
        return refused;
    }

    private int sendFrom(int socket, int from) throws Throwable {
        long headers = replyHeaders.address() + (long) from * HEADER_OCTETS;
        int sent = (int) SENDMMSG.invokeExact(callState, socket, headers, replied - from, DO_NOT_WAIT);
        if (sent >= 0) {
            return sent;
        }
        return Errno.read(callState) == Errno.EAGAIN ? 0 : FAILED;
    }

    private int sendOne(int socket) throws Throwable {
        long octets = (long) SENDTO.invokeExact(
                socket,
                replies.address(),
                replyVectors.get(LONG, 8),
                DO_NOT_WAIT,
                replyHeaders.get(LONG, NAME),
                replyHeaders.get(INT, NAME_OCTETS));
        return octets >= 0 ? 1 : FAILED;
    }
}
