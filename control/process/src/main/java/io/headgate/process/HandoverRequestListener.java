package io.headgate.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on a Unix socket for {@code headgate handover}, starts the handover and reports its progress. A client sends
 * {@link #ASKED} or {@link #ASKED_WITHOUT_WARM_UP}, and receives progress lines until one is {@link #DONE} or {@link
 * #FAILED}.
 */
public final class HandoverRequestListener implements AutoCloseable {
    public static final String ASKED = "handover";
    public static final String ASKED_WITHOUT_WARM_UP = "handover without warm-up";
    public static final String DONE = "done";
    public static final String FAILED = "failed: ";

    /** The end of the response to an unknown request. Its beginning differs between versions. */
    public static final String UNKNOWN_REQUEST_SUFFIX = "(expected: " + ASKED + ")";

    private static final Logger LOG = LoggerFactory.getLogger(HandoverRequestListener.class);

    /** For a new process that has to be ended. */
    private static final Duration LAST_ANSWER_PATIENCE = Duration.ofSeconds(6);

    private final Path path;
    private final ServerSocketChannel socket;
    private final HandoverCoordinator succession;

    /**
     * Held while a request is handled. Only one handover runs at a time: a concurrent request is rejected, not queued.
     */
    private final Semaphore turn = new Semaphore(1);

    private HandoverRequestListener(Path path, ServerSocketChannel socket, HandoverCoordinator succession) {
        this.path = path;
        this.socket = socket;
        this.succession = succession;
    }

    /** Opens this process's handover socket. Returns null if that fails, which affects only handover requests. */
    public static @Nullable HandoverRequestListener open(HandoverCoordinator succession) {
        try {
            Path path = HandoverSocket.ofThisProcess();
            Path folder = Objects.requireNonNull(path.getParent());
            PrivateFiles.createDirectories(folder);
            if (HandoverSocket.user(folder) != HandoverSocket.user(Path.of("/proc/self"))) {
                throw new IOException(folder + " is owned by another user");
            }
            Files.deleteIfExists(path);
            ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            socket.bind(UnixDomainSocketAddress.of(path));
            var desk = new HandoverRequestListener(path, socket, succession);
            Thread.ofPlatform().daemon().name("headgate-handover").start(desk::run);
            return desk;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("no handover: {}", ErrorText.of(e));
            return null;
        }
    }

    private void run() {
        while (socket.isOpen()) {
            try {
                SocketChannel asker = socket.accept();
                Thread.ofPlatform().daemon().name("headgate-handover-asked").start(() -> answer(asker));
            } catch (IOException e) {
                LOG.debug("handover: no longer accepting requests: {}", ErrorText.of(e));
                return;
            }
        }
    }

    private void answer(SocketChannel asker) {
        Consumer<String> say = line -> say(asker, line);
        try (asker) {
            UserPrincipal user =
                    asker.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
            if (!user.equals(Files.getOwner(Path.of("/proc/self")))
                    && !user.getName().equals("root")) {
                say.accept(FAILED + "permission denied for user " + user.getName()
                        + ". Run handover as the user of this process, or as root.");
                return;
            }
            String asked = new BufferedReader(Channels.newReader(asker, UTF_8)).readLine();
            if (!ASKED.equals(asked) && !ASKED_WITHOUT_WARM_UP.equals(asked)) {
                say.accept(FAILED + "unknown request " + UNKNOWN_REQUEST_SUFFIX);
            } else if (!turn.tryAcquire()) {
                say.accept(FAILED + "another handover is in progress");
            } else {
                try {
                    String problem = succession.handOver(/* isWarmUpAllowed= */ ASKED.equals(asked), say);
                    say.accept(problem == null ? DONE : FAILED + problem.replace('\n', ' '));
                } finally {
                    turn.release();
                }
            }
        } catch (IOException e) {
            LOG.debug("handover: the client disconnected: {}", ErrorText.of(e));
        }
    }

    /** Sends a line to the client. A client that has disconnected does not affect the handover. */
    private static void say(SocketChannel asker, String line) {
        try {
            asker.write(ByteBuffer.wrap((line + "\n").getBytes(UTF_8)));
        } catch (IOException e) {
            LOG.debug("handover: could not send {}: {}", line, ErrorText.of(e));
        }
    }

    /** Aborts a handover in progress, and waits a bounded time for the response to be sent to its client. */
    @Override
    public void close() {
        try {
            socket.close();
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.debug("handover: {}", ErrorText.of(e));
        }
        succession.stop();
        try {
            if (turn.tryAcquire(LAST_ANSWER_PATIENCE.toNanos(), TimeUnit.NANOSECONDS)) {
                turn.release();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
