package io.headgate.proxy.http2;

import io.headgate.http.HpackDecoder;
import io.headgate.http.HpackEncoder;
import io.headgate.proxy.io.TransferBuffers;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.collection.IntObjectHashMap;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Implements HTTP/2 framing (RFC 9113) for either end of a connection: frames, settings, flow control and header
 * blocks. Its {@link Role} interprets the streams. Confined to one event loop.
 *
 * <p>DATA payloads are delivered as slices of the read buffer, without waiting for the whole frame. Writes are
 * coalesced: small frames of all streams go into one buffer, which {@link #flushSoon} sends after the event loop has
 * handled all available input. The responses of one iteration thus share a system call and a TLS record.
 *
 * <p>A peer cannot cause unbounded memory use: header blocks are limited in bytes and frames, flow control limits DATA,
 * and {@link Http2FloodLimiter} limits the acknowledgements queued for a client.
 */
final class Http2Connection extends ChannelInboundHandlerAdapter {
    /** Bounds the input that is joined before it is handled. It holds several hundred requests and their resets. */
    private static final int MAX_DEFERRED_BYTES = 16 * 1024;

    /** A DATA payload up to this size is copied after its frame header: one buffer is cheaper than two. */
    private static final int COPY_BYTES = 8192;

    private static final int OUT_BYTES = 4096;
    /** The largest frame that this side sends, if the peer's SETTINGS_MAX_FRAME_SIZE allows it. */
    private static final int MAX_SENT_FRAME_BYTES = 32 * 1024;
    /** No header block needs more frames: each but the last carries 16 KiB. */
    private static final int MAX_CONTINUATIONS = 64;

    /** The client or server logic that handles stream and connection events. Called on the connection's event loop. */
    interface Role {
        /**
         * Receives a complete header block. It must be decoded with {@link Http2Connection#decoder} even if it is then
         * discarded, to keep the HPACK state in sync.
         *
         * @param stream null if the block opens a stream, or if the stream is closed
         * @param end whether END_STREAM was set
         */
        void headers(int streamId, @Nullable Http2Stream stream, byte[] block, int from, int to, boolean end);

        /** Called for a HEADERS frame without END_HEADERS, which CONTINUATION frames must follow. */
        void headersBegun();

        /** Called after all available input has been processed. */
        void readComplete();

        /** Called after each SETTINGS frame of the peer has been applied. */
        void settings();

        /** Called on GOAWAY: the peer accepts no new streams, and has processed none above {@code lastStreamId}. */
        void goAway(int lastStreamId, int errorCode);

        void pingAcknowledged();

        /** Called after a stream has closed. */
        void streamClosed();

        /** Called when the data that waits for flow control or for the socket has grown or shrunk by {@code bytes}. */
        default void queued(int bytes) {}

        /** Called when the channel becomes writable or unwritable. */
        void writabilityChanged(boolean writable);

        /** Called before the connection is closed because the peer has violated the protocol or exceeded a limit. */
        void failing(int errorCode);

        /** Called after the connection has closed and its streams have been aborted. */
        void closed();
    }

    /** The input that the frame parser expects next. */
    private enum ReadState {
        PREFACE,
        FRAME,
        CONTENT,
        PADDING,
        FAILED
    }

    private final ProxyWorker worker;
    private final Role role;
    private final boolean server;
    private final int maxBlockBytes;
    private final int streamWindow;
    private final int connectionWindow;
    private final Http2FloodLimiter floodLimiter;
    private final HpackDecoder decoder = new HpackDecoder(HpackDecoder.DEFAULT_TABLE_BYTES);
    private final IntObjectHashMap<Http2Stream> streams = new IntObjectHashMap<>();
    private @Nullable ChannelHandlerContext context;

    // Receiving.
    private ReadState readState;
    private @Nullable ByteBuf pending;
    private int lastPeerStream;
    private int lastOwnStream;
    private int receiveWindow;
    private int withheld;
    private @Nullable Http2Stream dataStream;
    private int dataLeft;
    private int paddingLeft;
    private boolean dataEndsStream;
    private int blockStream;
    private boolean blockEnds;
    private byte[] block = {};
    private int blockLength;
    private int continuations;
    private boolean settingsSeen;
    /** The streams that this side has reset, for which a client's frames may still arrive. Server role only. */
    private final Http2ResetStreams locallyReset = new Http2ResetStreams();

    private final Http2ResetLookahead lookahead = new Http2ResetLookahead();

    /** Whether {@link #pending} has whole frames, which wait for the next read or the end of the reads. */
    private boolean isDeferred;

    // Sending.
    /** Closed, by either side: nothing more is written. */
    private boolean isClosed;

    private @Nullable ByteBuf out;
    private boolean flushScheduled;
    /**
     * The connection's send window, which is 0 until the peer's first SETTINGS. RFC 9113, section 3.4 allows DATA
     * before that, but a Netty server that then advertises a window below the default never credits the excess.
     */
    private long sendWindow;

    private int peerInitialWindow = Http2Constants.DEFAULT_WINDOW_BYTES;
    private int maxSentFrame = Http2Constants.DEFAULT_MAX_FRAME_BYTES;
    private long peerMaxStreams = Long.MAX_VALUE;
    private boolean peerAllowsExtendedConnect;
    private boolean tableSizeSent;
    private final ArrayDeque<Http2Stream> sendQueue = new ArrayDeque<>();

    /**
     * Creates the handler for one end of a connection.
     *
     * @param maxBlockBytes the maximum size of an encoded header block
     * @param streamWindow the receive window of each stream, in bytes
     * @param connectionWindow the receive window of the connection, in bytes; at least {@code streamWindow} and the
     *     RFC's default of 65,535
     */
    Http2Connection(
            ProxyWorker worker, Role role, boolean server, int maxBlockBytes, int streamWindow, int connectionWindow) {
        this.worker = worker;
        this.role = role;
        this.server = server;
        this.maxBlockBytes = maxBlockBytes;
        this.streamWindow = streamWindow;
        this.connectionWindow = connectionWindow;
        receiveWindow = connectionWindow;
        floodLimiter = new Http2FloodLimiter(System.nanoTime());
        readState = server ? ReadState.PREFACE : ReadState.FRAME;
    }

    /**
     * Sends the connection preface. Must be the first call after the connection is established.
     *
     * @param settings pairs of identifier and value
     */
    void start(int... settings) {
        if (!server) {
            ensureWritable(Http2Constants.PREFACE.length).writeBytes(Http2Constants.PREFACE);
        }
        ByteBuf to = frame(Http2Constants.SETTINGS, 0, 0, settings.length / 2 * 6);
        for (int i = 0; i < settings.length; i += 2) {
            to.writeShort(settings[i]).writeInt(settings[i + 1]);
        }
        frame(Http2Constants.WINDOW_UPDATE, 0, 0, 4).writeInt(connectionWindow - Http2Constants.DEFAULT_WINDOW_BYTES);
        flushSoon();
    }

    HpackDecoder decoder() {
        return decoder;
    }

    Http2FloodLimiter floodLimiter() {
        return floodLimiter;
    }

    Channel channel() {
        return requireContext().channel();
    }

    int streamCount() {
        return streams.size();
    }

    /** Returns a copy of the open streams. */
    List<Http2Stream> streams() {
        return List.copyOf(streams.values());
    }

    /** Returns the peer's SETTINGS_MAX_CONCURRENT_STREAMS. */
    long peerMaxStreams() {
        return peerMaxStreams;
    }

    /** Whether the peer's first SETTINGS frame has arrived. */
    boolean settingsSeen() {
        return settingsSeen;
    }

    boolean peerAllowsExtendedConnect() {
        return peerAllowsExtendedConnect;
    }

    int lastPeerStream() {
        return lastPeerStream;
    }

    boolean writable() {
        return worker.buffers().isWritable(requireContext().channel());
    }

    /** Returns whether either side has closed the connection. */
    boolean isClosed() {
        return isClosed;
    }

    /** Adds a stream that one side has just opened. */
    void open(Http2Stream stream) {
        stream.sendWindow = peerInitialWindow;
        stream.receiveWindow = streamWindow;
        streams.put(stream.id, stream);
        if (isPeerInitiated(stream.id)) {
            lastPeerStream = stream.id;
        } else {
            lastOwnStream = stream.id;
        }
    }

    /** Marks the ID of a refused or ignored peer stream as used, so that later frames for it are discarded. */
    void skip(int streamId) {
        lastPeerStream = streamId;
        locallyReset.add(streamId);
    }

    /** Returns whether a later frame of the read that is being handled resets a stream that it opens. */
    boolean isAboutToBeReset(int streamId) {
        return lookahead.resets(streamId);
    }

    private boolean isPeerInitiated(int streamId) {
        return (streamId & 1) == (server ? 1 : 0);
    }

    private boolean isIdle(int streamId) {
        return streamId > (isPeerInitiated(streamId) ? lastPeerStream : lastOwnStream);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The channel.

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        boolean hasFilledBuffer = !in.isWritable();
        ByteBuf before = pending;
        if (before != null) {
            pending = null;
            in = worker.append(before, in);
        }
        // Read buffers start small. The rest of a burst, with its resets, follows in the same loop iteration.
        isDeferred = server && hasFilledBuffer && in.readableBytes() < MAX_DEFERRED_BYTES;
        if (isDeferred) {
            pending = in;
        } else {
            consume(in);
        }
    }

    private void consume(ByteBuf in) {
        try {
            while (in.isReadable() && step(in)) {}
        } catch (RuntimeException | Error e) {
            in.release();
            throw e;
        }
        lookahead.clear();
        if (in.isReadable() && readState != ReadState.FAILED) {
            pending = in;
        } else {
            in.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        ByteBuf in = pending;
        if (isDeferred && in != null) {
            isDeferred = false;
            pending = null;
            consume(in);
        }
        role.readComplete();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (writable()) {
            // Deferred, because this event may fire between the writes of a frame's header and its payload.
            worker.loop().execute(this::sendMore);
        } else {
            context.flush();
        }
        // The flush may have made the channel writable again, in a nested event.
        role.writabilityChanged(writable());
    }

    private void sendMore() {
        if (isClosed || !writable()) {
            return;
        }
        drainSendQueue();
        for (Http2Stream stream : streams()) {
            stream.notifyIfWritable();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            context.close();
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        readState = ReadState.FAILED;
        isClosed = true;
        ByteBuf unread = pending;
        pending = null;
        if (unread != null) {
            unread.release();
        }
        ByteBuf unwritten = out;
        out = null;
        if (unwritten != null) {
            unwritten.release();
        }
        for (Http2Stream stream : streams()) {
            closeStream(stream);
            stream.aborted(Http2AbortReason.CONNECTION);
        }
        role.closed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        worker.connectionError(context.channel(), cause);
        context.close();
    }

    private ChannelHandlerContext requireContext() {
        ChannelHandlerContext handlerContext = context;
        if (handlerContext == null) {
            throw new IllegalStateException("not in a pipeline");
        }
        return handlerContext;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Frames in.

    /** Consumes a part of {@code in}. Returns false if more bytes are needed or the connection has failed. */
    private boolean step(ByteBuf in) {
        return switch (readState) {
            case PREFACE -> preface(in);
            case FRAME -> frame(in);
            case CONTENT -> dataPayload(in);
            case PADDING -> padding(in);
            case FAILED -> false;
        };
    }

    private boolean preface(ByteBuf in) {
        int available = Math.min(in.readableBytes(), Http2Constants.PREFACE.length);
        for (int i = 0; i < available; i++) {
            if (in.getByte(in.readerIndex() + i) != Http2Constants.PREFACE[i]) {
                return fail(Http2Constants.PROTOCOL_ERROR);
            }
        }
        if (available < Http2Constants.PREFACE.length) {
            return false;
        }
        in.skipBytes(available);
        readState = ReadState.FRAME;
        return true;
    }

    private boolean frame(ByteBuf in) {
        if (in.readableBytes() < Http2Constants.FRAME_HEADER_BYTES) {
            return false;
        }
        int at = in.readerIndex();
        int length = in.getUnsignedMedium(at);
        int type = in.getUnsignedByte(at + 3);
        int flags = in.getUnsignedByte(at + 4);
        int streamId = in.getInt(at + 5) & 0x7fff_ffff;
        if (length > Http2Constants.DEFAULT_MAX_FRAME_BYTES) {
            return fail(Http2Constants.FRAME_SIZE_ERROR);
        }
        if (!settingsSeen && type != Http2Constants.SETTINGS) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        if (blockStream != 0 && (type != Http2Constants.CONTINUATION || streamId != blockStream)) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        if (type == Http2Constants.DATA) {
            return dataFrame(in, length, flags, streamId);
        }
        if (in.readableBytes() < Http2Constants.FRAME_HEADER_BYTES + length) {
            return false;
        }
        in.skipBytes(Http2Constants.FRAME_HEADER_BYTES);
        at += Http2Constants.FRAME_HEADER_BYTES;
        if (server && (type == Http2Constants.HEADERS || type == Http2Constants.CONTINUATION)) {
            lookahead.scan(in, at + length);
        }
        boolean good = switch (type) {
            case Http2Constants.HEADERS -> headersFrame(in, at, length, flags, streamId);
            case Http2Constants.CONTINUATION -> continuationFrame(in, at, length, flags);
            case Http2Constants.RST_STREAM -> resetFrame(in, at, length, streamId);
            case Http2Constants.SETTINGS -> settingsFrame(in, at, length, flags, streamId);
            case Http2Constants.PING -> pingFrame(in, at, length, flags, streamId);
            case Http2Constants.GOAWAY -> goAwayFrame(in, at, length, streamId);
            case Http2Constants.WINDOW_UPDATE -> windowFrame(in, at, length, streamId);
            case Http2Constants.PRIORITY -> priorityFrame(length, streamId);
            case Http2Constants.PUSH_PROMISE -> fail(Http2Constants.PROTOCOL_ERROR);
            default -> chargeOverheadFrame();
        };
        in.skipBytes(length);
        return good;
    }

    /** Charges the flood limiter for a frame that carries no request data. Returns false if the connection fails. */
    private boolean chargeOverheadFrame() {
        return !server || floodLimiter.take(Http2FloodLimiter.OVERHEAD_FRAME) || fail(Http2Constants.ENHANCE_YOUR_CALM);
    }

    private boolean priorityFrame(int length, int streamId) {
        if (streamId == 0) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        Http2Stream stream = streams.get(streamId);
        if (length != 5 && stream != null) {
            reset(stream, Http2Constants.FRAME_SIZE_ERROR, Http2AbortReason.MALFORMED);
            return readState != ReadState.FAILED;
        }
        // A stream that was never opened cannot be reset.
        return (length != 5 && isIdle(streamId)) ? fail(Http2Constants.FRAME_SIZE_ERROR) : chargeOverheadFrame();
    }

    private boolean dataFrame(ByteBuf in, int length, int flags, int streamId) {
        if (streamId == 0 || isIdle(streamId)) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        boolean padded = (flags & Http2Constants.PADDED) != 0;
        int prefix = Http2Constants.FRAME_HEADER_BYTES + (padded ? 1 : 0);
        if (in.readableBytes() < prefix) {
            return false;
        }
        int padding = padded ? in.getUnsignedByte(in.readerIndex() + Http2Constants.FRAME_HEADER_BYTES) + 1 : 0;
        if (padding > length) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        receiveWindow -= length;
        if (receiveWindow < 0) {
            return fail(Http2Constants.FLOW_CONTROL_ERROR);
        }
        in.skipBytes(prefix);
        dataLeft = length - padding;
        paddingLeft = Math.max(0, padding - 1);
        dataEndsStream = (flags & Http2Constants.END_STREAM) != 0;
        Http2Stream stream = streams.get(streamId);
        if (stream == null) {
            if (!onDataForClosedStream(streamId)) {
                return false;
            }
        } else if (stream.remoteEnded) {
            reset(stream, Http2Constants.STREAM_CLOSED, Http2AbortReason.MALFORMED);
            stream = null;
        } else {
            stream.receiveWindow -= length;
            if (stream.receiveWindow < 0) {
                reset(stream, Http2Constants.FLOW_CONTROL_ERROR, Http2AbortReason.MALFORMED);
                stream = null;
            }
        }
        dataStream = stream;
        if (readState == ReadState.FAILED || (dataLeft == 0 && !dataEndsStream && !chargeOverheadFrame())) {
            return false;
        }
        credit(stream, padding);
        readState = dataLeft > 0 ? ReadState.CONTENT : ReadState.PADDING;
        return dataLeft > 0 || paddingLeft > 0 || endOfData();
    }

    /**
     * Handles DATA on a closed stream. A client that has closed the stream itself gets STREAM_CLOSED. Returns false if
     * that exceeds the flood limit.
     */
    private boolean onDataForClosedStream(int streamId) {
        if (!server || locallyReset.mayContain(streamId)) {
            return true;
        }
        sendReset(streamId, Http2Constants.STREAM_CLOSED);
        locallyReset.add(streamId);
        return floodLimiter.take(Http2FloodLimiter.RESET_STREAM) || fail(Http2Constants.ENHANCE_YOUR_CALM);
    }

    private boolean dataPayload(ByteBuf in) {
        int count = Math.min(dataLeft, in.readableBytes());
        dataLeft -= count;
        Http2Stream stream = dataStream;
        if (stream == null || stream.closed) {
            in.skipBytes(count);
            credit(null, count);
        } else {
            stream.received(in.readRetainedSlice(count));
            credit(stream.closed ? null : stream, count);
        }
        if (dataLeft > 0 || readState == ReadState.FAILED) {
            return readState != ReadState.FAILED;
        }
        readState = ReadState.PADDING;
        return paddingLeft > 0 || endOfData();
    }

    private boolean padding(ByteBuf in) {
        int count = Math.min(paddingLeft, in.readableBytes());
        paddingLeft -= count;
        in.skipBytes(count);
        return paddingLeft > 0 || endOfData();
    }

    private boolean endOfData() {
        readState = ReadState.FRAME;
        Http2Stream stream = dataStream;
        dataStream = null;
        if (dataEndsStream && stream != null && !stream.closed) {
            stream.remoteEnded = true;
            stream.receivedEnd();
            closeIfEnded(stream);
        }
        return readState == ReadState.FRAME;
    }

    private boolean headersFrame(ByteBuf in, int at, int length, int flags, int streamId) {
        if (streamId == 0) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        int from = at;
        int to = at + length;
        if ((flags & Http2Constants.PADDED) != 0) {
            if (length == 0) {
                return fail(Http2Constants.FRAME_SIZE_ERROR);
            }
            to -= in.getUnsignedByte(from);
            from++;
        }
        if ((flags & Http2Constants.WITH_PRIORITY) != 0) {
            from += 5;
        }
        if (from > to) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        blockEnds = (flags & Http2Constants.END_STREAM) != 0;
        if ((flags & Http2Constants.END_HEADERS) != 0) {
            byte[] whole = worker.headBytes(to - from);
            in.getBytes(from, whole, 0, to - from);
            return block(streamId, whole, to - from);
        }
        blockStream = streamId;
        blockLength = 0;
        continuations = 0;
        role.headersBegun();
        return appendToBlock(in, from, to);
    }

    private boolean continuationFrame(ByteBuf in, int at, int length, int flags) {
        if (blockStream == 0) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        continuations++;
        if (continuations > MAX_CONTINUATIONS || (server && !floodLimiter.take(Http2FloodLimiter.OVERHEAD_FRAME))) {
            return fail(Http2Constants.ENHANCE_YOUR_CALM);
        }
        if (!appendToBlock(in, at, at + length)) {
            return false;
        }
        if ((flags & Http2Constants.END_HEADERS) == 0) {
            return true;
        }
        int streamId = blockStream;
        blockStream = 0;
        byte[] whole = block;
        block = new byte[0];
        return block(streamId, whole, blockLength);
    }

    private boolean appendToBlock(ByteBuf in, int from, int to) {
        int count = to - from;
        if (blockLength + count > maxBlockBytes) {
            return fail(Http2Constants.ENHANCE_YOUR_CALM);
        }
        if (blockLength + count > block.length) {
            block = Arrays.copyOf(block, Math.max(blockLength + count, 2 * block.length));
        }
        in.getBytes(from, block, blockLength, count);
        blockLength += count;
        return true;
    }

    private boolean block(int streamId, byte[] whole, int length) {
        if (length > maxBlockBytes) {
            return fail(Http2Constants.ENHANCE_YOUR_CALM);
        }
        Http2Stream stream = streams.get(streamId);
        if (stream == null && isIdle(streamId) && (!server || !isPeerInitiated(streamId))) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        if (stream != null && stream.remoteEnded) {
            return fail(Http2Constants.STREAM_CLOSED);
        }
        if (stream == null && server && !isIdle(streamId) && !locallyReset.mayContain(streamId)) {
            // Stream IDs must increase (section 5.1.1), so a skipped or used ID cannot open a request.
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        boolean end = blockEnds;
        if (stream != null) {
            stream.remoteEnded = end;
        }
        role.headers(streamId, stream, whole, 0, length, end);
        Http2Stream now = stream == null ? streams.get(streamId) : stream;
        if (now != null && end) {
            now.remoteEnded = true;
            closeIfEnded(now);
        }
        return readState != ReadState.FAILED;
    }

    private boolean resetFrame(ByteBuf in, int at, int length, int streamId) {
        if (length != 4) {
            return fail(Http2Constants.FRAME_SIZE_ERROR);
        }
        if (streamId == 0 || isIdle(streamId)) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        Http2Stream stream = streams.get(streamId);
        // A reset after the complete response only stops the upload, so it is not charged as a cancellation.
        boolean responseSent = stream != null && stream.localEnded;
        if (server
                && !floodLimiter.take(
                        responseSent ? Http2FloodLimiter.OVERHEAD_FRAME : Http2FloodLimiter.RESET_STREAM)) {
            return fail(Http2Constants.ENHANCE_YOUR_CALM);
        }
        if (stream != null) {
            closeStream(stream);
            stream.aborted(
                    in.getInt(at) == Http2Constants.REFUSED_STREAM ? Http2AbortReason.REFUSED : Http2AbortReason.RESET);
        }
        return true;
    }

    private boolean settingsFrame(ByteBuf in, int at, int length, int flags, int streamId) {
        if (streamId != 0) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        if ((flags & Http2Constants.ACK) != 0) {
            return length == 0 ? chargeOverheadFrame() : fail(Http2Constants.FRAME_SIZE_ERROR);
        }
        if (length % 6 != 0) {
            return fail(Http2Constants.FRAME_SIZE_ERROR);
        }
        // Each setting may be work for every stream.
        if (server && !floodLimiter.take(Http2FloodLimiter.OVERHEAD_FRAME * Math.max(1, length / 6))) {
            return fail(Http2Constants.ENHANCE_YOUR_CALM);
        }
        if (!settingsSeen) {
            settingsSeen = true;
            sendWindow = Http2Constants.DEFAULT_WINDOW_BYTES;
        }
        for (int i = at; i < at + length; i += 6) {
            int error = setting(in.getUnsignedShort(i), in.getUnsignedInt(i + 2));
            if (error != Http2Constants.NO_ERROR) {
                return fail(error);
            }
        }
        frame(Http2Constants.SETTINGS, Http2Constants.ACK, 0, 0);
        flushSoon();
        drainSendQueue();
        role.settings();
        return readState != ReadState.FAILED;
    }

    private int setting(int id, long value) {
        switch (id) {
            case Http2Constants.INITIAL_WINDOW_SIZE -> {
                if (value > Http2Constants.MAX_WINDOW_BYTES) {
                    return Http2Constants.FLOW_CONTROL_ERROR;
                }
                long change = value - peerInitialWindow;
                peerInitialWindow = (int) value;
                for (Http2Stream stream : streams.values()) {
                    stream.sendWindow += change;
                    if (stream.sendWindow > Http2Constants.MAX_WINDOW_BYTES) {
                        return Http2Constants.FLOW_CONTROL_ERROR;
                    }
                    enqueue(stream);
                }
            }
            case Http2Constants.MAX_FRAME_SIZE -> {
                if (value < Http2Constants.DEFAULT_MAX_FRAME_BYTES || value > 0xff_ffff) {
                    return Http2Constants.PROTOCOL_ERROR;
                }
                maxSentFrame = (int) Math.min(value, MAX_SENT_FRAME_BYTES);
            }
            case Http2Constants.MAX_CONCURRENT_STREAMS -> peerMaxStreams = value;
            case Http2Constants.ENABLE_CONNECT_PROTOCOL -> peerAllowsExtendedConnect = value == 1;
            case Http2Constants.ENABLE_PUSH -> {
                if (value > 1) {
                    return Http2Constants.PROTOCOL_ERROR;
                }
            }
            // HEADER_TABLE_SIZE: no table is used. MAX_HEADER_LIST_SIZE is advice.
            default -> {}
        }
        return Http2Constants.NO_ERROR;
    }

    private boolean pingFrame(ByteBuf in, int at, int length, int flags, int streamId) {
        if (length != 8) {
            return fail(Http2Constants.FRAME_SIZE_ERROR);
        }
        if (streamId != 0) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        if ((flags & Http2Constants.ACK) != 0) {
            role.pingAcknowledged();
            return chargeOverheadFrame();
        }
        if (!chargeOverheadFrame()) {
            return false;
        }
        frame(Http2Constants.PING, Http2Constants.ACK, 0, 8).writeLong(in.getLong(at));
        flushSoon();
        return true;
    }

    private boolean goAwayFrame(ByteBuf in, int at, int length, int streamId) {
        if (length < 8) {
            return fail(Http2Constants.FRAME_SIZE_ERROR);
        }
        if (streamId != 0) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        int last = in.getInt(at) & 0x7fff_ffff;
        // Notify the role first, so that refused streams are not retried on this connection.
        role.goAway(last, in.getInt(at + 4));
        for (Http2Stream stream : streams()) {
            if (!isPeerInitiated(stream.id) && stream.id > last) {
                closeStream(stream);
                stream.aborted(Http2AbortReason.REFUSED);
            }
        }
        return chargeOverheadFrame();
    }

    private boolean windowFrame(ByteBuf in, int at, int length, int streamId) {
        if (length != 4) {
            return fail(Http2Constants.FRAME_SIZE_ERROR);
        }
        int increment = in.getInt(at) & 0x7fff_ffff;
        if (!chargeOverheadFrame()) {
            return false;
        }
        if (streamId == 0) {
            sendWindow += increment;
            if (increment == 0) {
                return fail(Http2Constants.PROTOCOL_ERROR);
            }
            if (sendWindow > Http2Constants.MAX_WINDOW_BYTES) {
                return fail(Http2Constants.FLOW_CONTROL_ERROR);
            }
            drainSendQueue();
            return true;
        }
        if (isIdle(streamId)) {
            return fail(Http2Constants.PROTOCOL_ERROR);
        }
        Http2Stream stream = streams.get(streamId);
        if (stream == null) {
            return true;
        }
        stream.sendWindow += increment;
        if (increment == 0) {
            reset(stream, Http2Constants.PROTOCOL_ERROR, Http2AbortReason.MALFORMED);
        } else if (stream.sendWindow > Http2Constants.MAX_WINDOW_BYTES) {
            reset(stream, Http2Constants.FLOW_CONTROL_ERROR, Http2AbortReason.MALFORMED);
        } else {
            enqueue(stream);
            drainSendQueue();
        }
        return true;
    }

    /** Handles a connection error: sends GOAWAY and closes. Always returns false. */
    boolean fail(int error) {
        if (readState != ReadState.FAILED) {
            readState = ReadState.FAILED;
            role.failing(error);
            goAway(lastPeerStream, error);
            close();
        }
        return false;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Inbound flow control.

    /**
     * Returns flow-control credit for {@code count} received bytes and any withheld earlier, unless the stream is
     * paused. The connection always gets its credit, so that paused streams do not block the others.
     */
    void credit(@Nullable Http2Stream stream, int count) {
        if (stream != null) {
            stream.withheld += count;
            if (!stream.isPaused()) {
                creditStream(stream);
            }
        }
        withheld += count;
        if (withheld >= connectionWindow / 2) {
            sendConnectionWindowUpdate();
        }
    }

    /**
     * Sends a WINDOW_UPDATE with all connection credit that is due. If none is, advances one byte, so that the peer
     * still receives a frame.
     */
    void sendConnectionWindowUpdate() {
        if (!isClosed) {
            int given = Math.max(1, withheld);
            frame(Http2Constants.WINDOW_UPDATE, 0, 0, 4).writeInt(given);
            receiveWindow += given;
            withheld -= given;
            flushSoon();
        }
    }

    /** Refills a stream's window once half of it is used. Under memory pressure, that window is narrower. */
    private void creditStream(Http2Stream stream) {
        int window = size(streamWindow);
        int given = stream.withheld - (streamWindow - window);
        if (given >= window / 2 && !stream.remoteEnded && !stream.closed && !isClosed) {
            frame(Http2Constants.WINDOW_UPDATE, 0, stream.id, 4).writeInt(given);
            stream.receiveWindow += given;
            stream.withheld -= given;
            flushSoon();
        }
    }

    /** See {@link TransferBuffers#size(int)}. */
    int size(int bytes) {
        return worker.buffers().size(bytes);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Frames out.

    /** Starts a header block. The connection's first block sets the size of the HPACK dynamic table to 0. */
    void beginBlock(ByteSink sink) {
        if (!tableSizeSent) {
            tableSizeSent = true;
            sink.ensure(1);
            sink.bytes()[sink.length()] = HpackEncoder.NO_TABLE;
            sink.advance(1);
        }
    }

    /** Sends a header block, with END_STREAM if {@code end} is set. */
    void sendHeaders(Http2Stream stream, byte[] encoded, int length, boolean end) {
        if (stream.closed || stream.localEnded || isClosed) {
            return;
        }
        int first = Math.min(length, Http2Constants.DEFAULT_MAX_FRAME_BYTES);
        int flags = (end ? Http2Constants.END_STREAM : 0) | (first == length ? Http2Constants.END_HEADERS : 0);
        frame(Http2Constants.HEADERS, flags, stream.id, first).writeBytes(encoded, 0, first);
        for (int at = first; at < length; ) {
            int count = Math.min(length - at, Http2Constants.DEFAULT_MAX_FRAME_BYTES);
            frame(Http2Constants.CONTINUATION, at + count == length ? Http2Constants.END_HEADERS : 0, stream.id, count)
                    .writeBytes(encoded, at, count);
            at += count;
        }
        if (end) {
            localEnd(stream);
        }
    }

    /** Takes ownership of {@code data}, and sends it now or when flow control allows. */
    void sendData(Http2Stream stream, ByteBuf data, boolean end) {
        if (stream.closed || stream.localEnded || isClosed) {
            data.release();
            return;
        }
        int count = data.readableBytes();
        if (stream.unsentBytes == 0 && count <= Math.min(sendWindow, stream.sendWindow) && writable()) {
            writeData(stream, data, count, end);
            data.release();
            if (end) {
                localEnd(stream);
            }
            return;
        }
        stream.endQueued = end;
        if (count == 0) {
            data.release();
            return;
        }
        ArrayDeque<ByteBuf> queue = stream.unsent;
        if (queue == null) {
            queue = new ArrayDeque<>(4);
            stream.unsent = queue;
        }
        queue.addLast(data);
        stream.unsentBytes += count;
        role.queued(count);
        enqueue(stream);
        drainSendQueue();
    }

    /** Sends a range of {@code in} as DATA without taking ownership: the range is copied or retained. */
    void sendCopy(Http2Stream stream, ByteBuf in, int from, int count, boolean end) {
        if (stream.unsentBytes == 0
                && count <= Math.min(sendWindow, stream.sendWindow)
                && count <= COPY_BYTES
                && !stream.closed
                && !stream.localEnded
                && !isClosed) {
            floodLimiter.add(Http2FloodLimiter.DATA);
            sendWindow -= count;
            stream.sendWindow -= count;
            frame(Http2Constants.DATA, end ? Http2Constants.END_STREAM : 0, stream.id, count)
                    .writeBytes(in, from, count);
            if (end) {
                localEnd(stream);
            }
        } else {
            sendData(stream, in.retainedSlice(from, count), end);
        }
    }

    /** Ends the stream after any queued data. {@code trailers} is an encoded header block, or null. */
    void sendEnd(Http2Stream stream, byte @Nullable [] trailers) {
        if (stream.closed || stream.localEnded || isClosed) {
            return;
        }
        if (stream.unsentBytes > 0) {
            stream.endQueued = true;
            stream.queuedTrailers = trailers;
        } else if (trailers != null) {
            sendHeaders(stream, trailers, trailers.length, /* end= */ true);
        } else {
            frame(Http2Constants.DATA, Http2Constants.END_STREAM, stream.id, 0);
            localEnd(stream);
        }
    }

    private void enqueue(Http2Stream stream) {
        if (!stream.inSendQueue && stream.unsentBytes > 0 && stream.sendWindow > 0) {
            stream.inSendQueue = true;
            sendQueue.addLast(stream);
        }
    }

    /** Sends one frame per queued stream, round-robin, while the connection window and the channel allow. */
    private void drainSendQueue() {
        boolean sent = false;
        while (!sendQueue.isEmpty() && sendWindow > 0 && !isClosed && writable()) {
            Http2Stream stream = sendQueue.removeFirst();
            stream.inSendQueue = false;
            sendNextFrame(stream);
            enqueue(stream);
            sent = true;
        }
        if (sent) {
            flushSoon();
        }
    }

    private void sendNextFrame(Http2Stream stream) {
        ArrayDeque<ByteBuf> queue = stream.unsent;
        ByteBuf data = queue == null || stream.closed ? null : queue.peekFirst();
        if (queue == null || data == null) {
            return;
        }
        int count =
                (int) Math.min(Math.min(data.readableBytes(), maxSentFrame), Math.min(sendWindow, stream.sendWindow));
        if (count <= 0) {
            return;
        }
        stream.unsentBytes -= count;
        role.queued(-count);
        boolean last = stream.unsentBytes == 0 && stream.endQueued && stream.queuedTrailers == null;
        writeData(stream, data, count, last);
        if (!data.isReadable()) {
            queue.removeFirst().release();
        }
        stream.progressed();
        if (stream.unsentBytes == 0 && stream.endQueued) {
            byte[] trailers = stream.queuedTrailers;
            if (trailers != null) {
                stream.queuedTrailers = null;
                sendHeaders(stream, trailers, trailers.length, /* end= */ true);
            } else {
                localEnd(stream);
            }
        } else {
            stream.notifyIfWritable();
        }
    }

    /** Writes the first {@code count} bytes of {@code data}, which the windows allow, as DATA frames. */
    private void writeData(Http2Stream stream, ByteBuf data, int count, boolean end) {
        sendWindow -= count;
        stream.sendWindow -= count;
        if (server) {
            floodLimiter.add(Http2FloodLimiter.DATA);
        }
        int left = count;
        do {
            int part = Math.min(left, maxSentFrame);
            left -= part;
            int flags = end && left == 0 ? Http2Constants.END_STREAM : 0;
            if (part <= COPY_BYTES) {
                frame(Http2Constants.DATA, flags, stream.id, part).writeBytes(data, part);
            } else {
                frameHeader(Http2Constants.DATA, flags, stream.id, part);
                writeOut();
                ChannelHandlerContext handlerContext = requireContext();
                handlerContext.write(data.readRetainedSlice(part), handlerContext.voidPromise());
            }
        } while (left > 0);
    }

    /** Writes a frame header and reserves space for the payload, which the caller writes. */
    private ByteBuf frame(int type, int flags, int streamId, int payloadBytes) {
        ensureWritable(Http2Constants.FRAME_HEADER_BYTES + payloadBytes);
        return frameHeader(type, flags, streamId, payloadBytes);
    }

    private ByteBuf frameHeader(int type, int flags, int streamId, int payloadBytes) {
        return ensureWritable(Http2Constants.FRAME_HEADER_BYTES)
                .writeMedium(payloadBytes)
                .writeByte(type)
                .writeByte(flags)
                .writeInt(streamId);
    }

    private ByteBuf ensureWritable(int count) {
        ByteBuf to = out;
        if (to != null && to.writableBytes() >= count) {
            return to;
        }
        writeOut();
        to = worker.allocator().directBuffer(Math.max(OUT_BYTES, count));
        out = to;
        return to;
    }

    private void writeOut() {
        ByteBuf full = out;
        if (full != null) {
            out = null;
            ChannelHandlerContext handlerContext = requireContext();
            handlerContext.write(full, handlerContext.voidPromise());
        }
    }

    /** Schedules a flush for after the event loop has handled all available input. */
    void flushSoon() {
        if (!flushScheduled && !isClosed) {
            flushScheduled = true;
            worker.loop().execute(flush);
        }
    }

    private final Runnable flush = this::flushNow;

    private void flushNow() {
        flushScheduled = false;
        ChannelHandlerContext handlerContext = context;
        if (handlerContext != null && !isClosed) {
            writeOut();
            handlerContext.flush();
        }
    }

    void ping() {
        if (!isClosed) {
            frame(Http2Constants.PING, 0, 0, 8).writeLong(0);
            flushSoon();
        }
    }

    void goAway(int lastStreamId, int error) {
        if (!isClosed) {
            frame(Http2Constants.GOAWAY, 0, 0, 8).writeInt(lastStreamId).writeInt(error);
            flushSoon();
        }
    }

    /** Flushes the written frames, then closes. */
    void close() {
        if (!isClosed) {
            writeOut();
            isClosed = true;
            readState = ReadState.FAILED;
            ChannelHandlerContext handlerContext = requireContext();
            handlerContext.flush();
            handlerContext.close();
        }
    }

    /**
     * Returns whether the peer's TCP stack has acknowledged all sent data, or has sent an ACK recently. This tests the
     * network path independently of the peer's application. Returns true on transports other than epoll, where TCP_INFO
     * is not read.
     */
    boolean reachesPeer(long withinNanos) {
        if (!(requireContext().channel() instanceof EpollSocketChannel socket)) {
            return true;
        }
        EpollTcpInfo tcp = socket.tcpInfo();
        return tcp.unacked() == 0 || TimeUnit.MILLISECONDS.toNanos(tcp.lastAckRecv()) < withinNanos / 2;
    }

    /** Closes the socket immediately, without GOAWAY or close_notify, because the peer is unreachable. */
    void abandon() {
        if (!isClosed) {
            isClosed = true;
            readState = ReadState.FAILED;
            Channel.Unsafe transport = requireContext().channel().unsafe();
            transport.close(transport.voidPromise());
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The end of streams.

    /** Resets a stream and notifies its owner of the reason. */
    void reset(Http2Stream stream, int error, Http2AbortReason reason) {
        if (!stream.closed) {
            reset(stream, error);
            stream.aborted(reason);
            // A reset that the client provokes is charged like one that it sends (CVE-2025-8671).
            if (server && reason == Http2AbortReason.MALFORMED && !floodLimiter.take(Http2FloodLimiter.RESET_STREAM)) {
                fail(Http2Constants.ENHANCE_YOUR_CALM);
            }
        }
    }

    /** Resets a stream without notifying its owner. */
    void reset(Http2Stream stream, int error) {
        if (!stream.closed) {
            if (server && !stream.remoteEnded) {
                locallyReset.add(stream.id);
            }
            sendReset(stream.id, error);
            closeStream(stream);
        }
    }

    /** Resets with NO_ERROR the streams whose response is complete but whose request is still open. */
    void resetHalfClosedStreams() {
        for (Http2Stream stream : streams()) {
            if (stream.localEnded) {
                reset(stream, Http2Constants.NO_ERROR);
            }
        }
    }

    /** Sends RST_STREAM for a stream that need not exist. */
    void sendReset(int streamId, int error) {
        if (!isClosed) {
            frame(Http2Constants.RST_STREAM, 0, streamId, 4).writeInt(error);
            flushSoon();
        }
    }

    private void localEnd(Http2Stream stream) {
        stream.localEnded = true;
        if (stream.remoteEnded) {
            closeStream(stream);
        } else {
            stream.sentEnd();
        }
    }

    private void closeIfEnded(Http2Stream stream) {
        if (stream.localEnded && stream.remoteEnded && !stream.closed) {
            closeStream(stream);
        }
    }

    /** Ends the stream on this side, and frees what it holds. */
    private void closeStream(Http2Stream stream) {
        if (stream.closed) {
            return;
        }
        stream.closed = true;
        streams.remove(stream.id);
        worker.wheel().remove(stream);
        ArrayDeque<ByteBuf> queue = stream.unsent;
        if (queue != null) {
            stream.unsent = null;
            queue.forEach(ByteBuf::release);
        }
        role.queued(-stream.unsentBytes);
        stream.unsentBytes = 0;
        if (stream.inSendQueue) {
            sendQueue.remove(stream);
            stream.inSendQueue = false;
        }
        role.streamClosed();
    }
}
