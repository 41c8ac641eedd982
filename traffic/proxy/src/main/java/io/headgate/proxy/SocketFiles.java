package io.headgate.proxy;

import io.headgate.base.ErrorText;
import io.headgate.handover.BindRetry;
import io.headgate.handover.InheritedSockets;
import io.headgate.handover.UnixListenSocket;
import io.headgate.proxy.route.Listener;
import io.headgate.proxy.route.SocketFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Unix sockets of a proxy's listeners. Each is one socket, of which every worker has a duplicate, and it lives for
 * as long as any listener has its path. Confined to the thread that changes the configuration.
 */
final class SocketFiles {
    private static final Logger log = LoggerFactory.getLogger(SocketFiles.class);

    private final Map<Path, UnixListenSocket> open = new HashMap<>();
    /** The paths of closed sockets, which the next {@link #retain} removes if they are stale. */
    private final Set<Path> closed = new HashSet<>();

    /** Returns a new descriptor of the socket, which the caller owns. Opens the socket if necessary. */
    int duplicate(SocketFile file, int backlog, InheritedSockets inherited) throws IOException {
        UnixListenSocket socket = open.get(file.path());
        if (socket == null) {
            socket = BindRetry.patiently(() -> UnixListenSocket.open(file.path(), file.mode(), backlog, inherited));
            open.put(file.path(), socket);
        }
        return socket.duplicate();
    }

    /**
     * Gives the sockets of these listeners their modes, and closes and removes all others. The workers must have closed
     * their duplicates of those.
     */
    void retain(List<Listener> listeners) {
        Set<Path> unused = new HashSet<>(open.keySet());
        for (Listener listener : listeners) {
            SocketFile file = listener.socketFile();
            UnixListenSocket socket = file == null ? null : open.get(file.path());
            if (file != null && socket != null) {
                unused.remove(file.path());
                try {
                    socket.setMode(file.mode());
                } catch (IOException e) {
                    log.warn("cannot set the mode of {}: {}", file.path(), ErrorText.of(e));
                }
            }
        }
        unused.forEach(this::close);
        for (Path path : closed) {
            try {
                UnixListenSocket.removeIfStale(path);
            } catch (IOException e) {
                log.warn("cannot remove {}: {}", path, ErrorText.of(path, e));
            }
        }
        closed.clear();
    }

    /** Closes all sockets for a handover. The next {@link #retain} removes those that the successor has not kept. */
    void closeForHandover() {
        List.copyOf(open.keySet()).forEach(this::close);
    }

    private void close(Path path) {
        UnixListenSocket socket = open.remove(path);
        if (socket != null) {
            socket.close();
            closed.add(path);
        }
    }
}
