package io.headgate.member;

import io.headgate.base.ErrorText;
import io.headgate.events.member.EventCall;
import io.headgate.store.BackupWriter;
import io.headgate.store.Unavailable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a {@link PrivateMember} on a Unix socket in its directory, which only the directory's owner can reach. The
 * clients are the node's other process during a handover, and {@code headgate store backup}. A connection carries one
 * request:
 *
 * <pre>
 * server  version 1 = 1
 * client  0 · length 4 · an {@link EventCall}     1 (a backup)     2 (a backup with events)
 * server  length 4 · its reply                  the backup, up to the end of the stream
 * </pre>
 *
 * The server speaks first, so a client whose connection is never accepted knows that its request has had no effect.
 */
public final class PrivateMemberSocket implements AutoCloseable {
    static final String NAME = "socket";

    static final byte VERSION = 1;

    static final byte CALL = 0;
    static final byte BACKUP = 1;
    static final byte BACKUP_WITH_EVENTS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(PrivateMemberSocket.class);

    private static final int BACKUP_BUFFER_BYTES = 64 << 10;

    /** The pause after a failed accept, as when the process has no file descriptor left. */
    private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

    private final PrivateMember member;
    private final Path file;
    private final ServerSocketChannel listener;

    /**
     * Starts to listen.
     *
     * @param directory the member's, whose lock also covers the socket
     * @throws IOException if the path is too long for a Unix socket, for example
     */
    public PrivateMemberSocket(PrivateMember member, Path directory) throws IOException {
        this.member = member;
        file = directory.resolve(NAME);
        Files.deleteIfExists(file);
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            listener.bind(UnixDomainSocketAddress.of(file));
        } catch (IOException e) {
            listener.close();
            throw new IOException(file + ": " + ErrorText.of(file, e), e);
        }
        Thread.ofVirtual().name("event-store-accept").start(this::accept);
    }

    private void accept() {
        try {
            while (listener.isOpen()) {
                try {
                    SocketChannel client = listener.accept();
                    Thread.ofVirtual().name("event-store-client").start(() -> serve(client));
                } catch (IOException _) {
                    Thread.sleep(ACCEPT_PAUSE);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve(SocketChannel client) {
        try (client) {
            write(client, ByteBuffer.wrap(new byte[] {VERSION}));
            var input = new DataInputStream(Channels.newInputStream(client));
            byte kind = input.readByte();
            if (kind == CALL) {
                ByteBuffer request = readFrame(input, EventCall.MAX_REQUEST_BYTES);
                writeFrame(
                        client, ByteBuffer.wrap(EventCall.serve(member, request).join()));
            } else {
                writeBackup(client, kind == BACKUP_WITH_EVENTS);
            }
        } catch (IOException _) {
            // The client has gone away.
        } catch (CompletionException | Unavailable e) {
            LOG.warn("a backup of the event store has failed: {}", ErrorText.of(e));
        }
    }

    private void writeBackup(SocketChannel client, boolean includesEvents) throws IOException {
        try (BackupWriter backup = member.backup(includesEvents).join()) {
            ByteBuffer buffer = ByteBuffer.allocate(BACKUP_BUFFER_BYTES);
            for (boolean hasMore = true; hasMore; ) {
                hasMore = backup.write(buffer.clear());
                write(client, buffer.flip());
            }
        }
    }

    static ByteBuffer readFrame(DataInputStream input, int maxBytes) throws IOException {
        int length = input.readInt();
        if (length < 0 || length > maxBytes) {
            throw new IOException("a message of " + length + " bytes (expected: at most " + maxBytes + ")");
        }
        byte[] frame = new byte[length];
        input.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    static void writeFrame(SocketChannel channel, ByteBuffer frame) throws IOException {
        write(channel, ByteBuffer.allocate(Integer.BYTES).putInt(0, frame.remaining()));
        write(channel, frame);
    }

    static void write(SocketChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /** Stops listening. Requests in flight still get their replies. */
    @Override
    public void close() {
        try {
            listener.close();
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("could not remove {}: {}", file, ErrorText.of(file, e));
        }
    }
}
