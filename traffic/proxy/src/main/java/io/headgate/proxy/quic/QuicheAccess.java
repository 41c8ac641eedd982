package io.headgate.proxy.quic;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.invoke.MethodType.methodType;

import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.quic.QuicChannel;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;

/**
 * The members of Netty's QUIC codec that Headgate needs although they are not public. A version of Netty that lacks one
 * fails this class's initialization, and so every test of HTTP/3.
 */
final class QuicheAccess {
    /** The result of quiche that means "nothing to do". Lower ones are errors. */
    private static final long DONE = -1;

    private static final MethodHandle HOLD;
    private static final MethodHandle RELEASE;
    private static final MethodHandle CAPACITY;
    private static final MethodHandle FORGET;
    private static final MethodHandle NEXT_SEND_INFO;
    private static final MethodHandle RECIPIENT;
    private static final MethodHandle IS_INPUT_FINISHED;
    private static final MethodHandle SET_RESET_TOKEN;
    private static final MethodHandle CONFIG_ADDRESS;

    // quiche's defaults of max_connection_window and max_stream_window, which are neighbours in its Config.
    private static final long DEFAULT_CONNECTION_WINDOW = 24 << 20;
    private static final long DEFAULT_STREAM_WINDOW = 16 << 20;

    /** More than the size of that struct. */
    private static final int MAX_CONFIG_BYTES = 1024;

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(QuicChannel.class, MethodHandles.lookup());
            HOLD = ofChannel(lookup, "markInFireChannelReadCompleteQueue", methodType(boolean.class));
            RELEASE = ofChannel(lookup, "recvComplete", methodType(void.class));
            CAPACITY = ofChannel(lookup, "streamCapacity", methodType(long.class, long.class));
            FORGET = ofChannel(lookup, "streamClosed", methodType(void.class, long.class));
            Class<?> channel = find(lookup, "QuicheQuicChannel");
            Class<?> connection = find(lookup, "QuicheQuicConnection");
            NEXT_SEND_INFO = MethodHandles.filterReturnValue(
                            MethodHandles.privateLookupIn(channel, lookup)
                                    .findGetter(channel, "connection", connection),
                            lookup.findVirtual(connection, "nextSendInfo", methodType(ByteBuffer.class)))
                    .asType(methodType(ByteBuffer.class, QuicChannel.class));
            RECIPIENT = lookup.findStatic(
                    find(lookup, "QuicheSendInfo"),
                    "getToAddress",
                    methodType(InetSocketAddress.class, ByteBuffer.class));
            IS_INPUT_FINISHED = isInputFinished(lookup);
            Class<?> codec = find(lookup, "QuicheQuicCodec");
            Class<?> config = find(lookup, "QuicheConfig");
            MethodHandle address = MethodHandles.filterReturnValue(
                    MethodHandles.privateLookupIn(codec, lookup).findGetter(codec, "config", config),
                    lookup.findVirtual(config, "nativeAddress", methodType(long.class)));
            CONFIG_ADDRESS = address.asType(methodType(long.class, ChannelHandler.class));
            MethodHandle set = lookup.findStatic(
                    find(lookup, "Quiche"),
                    "quiche_config_set_stateless_reset_token",
                    methodType(void.class, long.class, byte[].class));
            SET_RESET_TOKEN = MethodHandles.filterArguments(set, 0, address)
                    .asType(methodType(void.class, ChannelHandler.class, byte[].class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Netty's QUIC codec is not supported", e);
        }
    }

    private QuicheAccess() {}

    private static Class<?> find(MethodHandles.Lookup lookup, String name) throws ReflectiveOperationException {
        return lookup.findClass(QuicChannel.class.getPackageName() + "." + name);
    }

    private static MethodHandle ofChannel(MethodHandles.Lookup lookup, String name, MethodType type)
            throws ReflectiveOperationException {
        return lookup.findVirtual(find(lookup, "QuicheQuicChannel"), name, type)
                .asType(type.insertParameterTypes(0, QuicChannel.class));
    }

    private static MethodHandle isInputFinished(MethodHandles.Lookup lookup) throws ReflectiveOperationException {
        Class<?> channel = find(lookup, "QuicheQuicChannel");
        Class<?> connection = find(lookup, "QuicheQuicConnection");
        MethodHandles.Lookup inside = MethodHandles.privateLookupIn(channel, lookup);
        MethodHandle address = MethodHandles.filterReturnValue(
                inside.findGetter(channel, "connection", connection),
                inside.findStatic(channel, "connectionAddressChecked", methodType(long.class, connection)));
        MethodHandle finished = lookup.findStatic(
                find(lookup, "Quiche"),
                "quiche_conn_stream_finished",
                methodType(boolean.class, long.class, long.class));
        return MethodHandles.filterArguments(finished, 0, address)
                .asType(methodType(boolean.class, QuicChannel.class, long.class));
    }

    /** Initializes this class. */
    static void link() {}

    /** Keeps a connection from sending a packet for each write, as during a read. {@link #release} must follow. */
    static void hold(QuicChannel channel) {
        try {
            boolean _ = (boolean) HOLD.invokeExact(channel);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Completes a connection's reads, and sends its packets. */
    static void release(QuicChannel channel) {
        try {
            RELEASE.invokeExact(channel);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns whether the client has sent STOP_SENDING for a stream, or both sides have ended it and all its data has
     * been acknowledged. Netty has no event for either.
     */
    static boolean isOver(QuicChannel channel, long streamId) {
        try {
            return (long) CAPACITY.invokeExact(channel, streamId) < DONE;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns whether a stream has no more data to read, because the client has ended or reset it. */
    static boolean isInputFinished(QuicChannel channel, long streamId) {
        try {
            return (boolean) IS_INPUT_FINISHED.invokeExact(channel, streamId);
        } catch (ClosedChannelException _) {
            return true;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Drops a closed stream that was not read to its end. Netty would keep it until the connection closes. */
    static void forget(QuicChannel channel, long streamId) {
        try {
            FORGET.invokeExact(channel, streamId);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns the address to which quiche has sent a connection's last packet. Netty instead tends to take the sender
     * of the last packet that it has read, even a forged one.
     */
    static InetSocketAddress recipient(QuicChannel channel) {
        try {
            // Each call switches between two buffers, so the second returns to the one that was written last.
            var _ = (ByteBuffer) NEXT_SEND_INFO.invokeExact(channel);
            return (InetSocketAddress) RECIPIENT.invokeExact((ByteBuffer) NEXT_SEND_INFO.invokeExact(channel));
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Sets the stateless reset token of a codec's next connection. Netty would give all of them the same. */
    static void setResetToken(ChannelHandler codec, byte[] token) {
        try {
            SET_RESET_TOKEN.invokeExact(codec, token);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns the maximum stream window in the native configuration of a new codec, which applies to its next
     * connections. Netty does not bind {@code quiche_config_set_max_stream_window}, and the library does not export it.
     * Rust does not fix the order of fields, so this one is recognised by its own and its neighbour's default.
     */
    @SuppressWarnings("restricted") // the launchers enable native access
    static MemorySegment maxStreamWindow(ChannelHandler codec) {
        MemorySegment config;
        try {
            config = MemorySegment.ofAddress((long) CONFIG_ADDRESS.invokeExact(codec))
                    .reinterpret(MAX_CONFIG_BYTES);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
        for (int at = Long.BYTES; at < MAX_CONFIG_BYTES; at += Long.BYTES) {
            if (config.get(JAVA_LONG, at - Long.BYTES) == DEFAULT_CONNECTION_WINDOW
                    && config.get(JAVA_LONG, at) == DEFAULT_STREAM_WINDOW) {
                return config.asSlice(at, JAVA_LONG);
            }
        }
        throw new LinkageError("this version of quiche is not supported: it has no known max_stream_window");
    }
}
