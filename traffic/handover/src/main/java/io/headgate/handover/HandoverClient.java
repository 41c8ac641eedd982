package io.headgate.handover;

import io.headgate.handover.HandoverLink.MessageType;
import io.headgate.handover.HandoverLink.Packet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The new process's side of a handover: receives sockets and state from the running process that it replaces, if it was
 * started for that purpose. Blocking; confined to one thread.
 *
 * <p>Once this process {@linkplain #serves serves} it does so whatever becomes of the old one. Before that, closing
 * this leaves everything to the old one.
 */
public final class HandoverClient implements AutoCloseable {
    /** Where the old process waits. */
    private static final String VARIABLE = "HEADGATE_PREDECESSOR";

    private static final String SKIP_WARM_UP = "HEADGATE_SKIP_WARM_UP";

    /**
     * For each answer: the old process may have to end a change of its configuration first, or to close a large store.
     */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final int MAX_WORDS = 8_000;

    private final HandoverLink link;
    private final long process;
    private final InheritedSockets sockets;
    private final List<String> verdicts;
    private final Map<String, String> keys;

    private HandoverClient(
            HandoverLink link,
            long process,
            InheritedSockets sockets,
            List<String> verdicts,
            Map<String, String> keys) {
        this.link = link;
        this.process = process;
        this.sockets = sockets;
        this.verdicts = List.copyOf(verdicts);
        this.keys = keys;
    }

    /**
     * Prepares the environment of a successor.
     *
     * @param socket where the old process waits for it
     */
    public static void name(Map<String, String> environment, Path socket, boolean isWarmUpAllowed) {
        environment.put(VARIABLE, socket.toString());
        environment.put(SKIP_WARM_UP, Boolean.toString(!isWarmUpAllowed));
    }

    /** Returns whether this is the environment of a successor that may warm up before it takes over. */
    public static boolean isWarmUpAllowed(Map<String, String> environment) {
        return isNamed(environment) && !Boolean.parseBoolean(environment.get(SKIP_WARM_UP));
    }

    /**
     * Greets the old process, and gets its sockets.
     *
     * @param environment of this process
     * @return null if this process was not started to take over
     * @throws IOException if the old process does not hand over
     */
    public static @Nullable HandoverClient of(Map<String, String> environment) throws IOException {
        String door = environment.getOrDefault(VARIABLE, "");
        return door.isEmpty() ? null : at(Path.of(door));
    }

    static HandoverClient at(Path door) throws IOException {
        HandoverLink link = connect(door);
        List<Integer> descriptors = new ArrayList<>();
        List<String> verdicts = new ArrayList<>();
        Map<String, String> keys = new HashMap<>();
        try {
            link.send(MessageType.GREETING, Integer.toString(HandoverLink.FORMAT), HandoverLink.ACCEPTS_KEYS);
            for (Packet next = next(link); next.word() != MessageType.THAT_IS_ALL; next = next(link)) {
                descriptors.addAll(next.descriptors());
                if (next.word() == MessageType.VERDICTS) {
                    verdicts.addAll(next.lines());
                } else if (next.word() == MessageType.KEYS) {
                    for (String line : next.lines()) {
                        String[] parts = line.split(" ", 2);
                        keys.put(parts[0], parts.length == 2 ? parts[1] : "");
                    }
                }
            }
            return new HandoverClient(link, link.process(), InheritedSockets.of(descriptors), verdicts, keys);
        } catch (IOException e) {
            descriptors.forEach(Linux::close);
            link.close();
            throw e;
        }
    }

    private static HandoverLink connect(Path socket) throws IOException {
        try {
            return HandoverLink.to(socket);
        } catch (IOException e) {
            throw new IOException(
                    "cannot take over, because the old process has exited or given up: " + e.getMessage(), e);
        }
    }

    private static Packet next(HandoverLink link) throws IOException {
        Packet next = link.receive(PATIENCE);
        if (next == null) {
            throw new IOException("the old process did not hand over. See its log for the reason.");
        }
        return next;
    }

    /** The old process. */
    public long process() {
        return process;
    }

    /** Its sockets, for whoever serves their addresses. */
    public InheritedSockets sockets() {
        return sockets;
    }

    /** What its health checks have found, a line each. */
    public List<String> verdicts() {
        return verdicts;
    }

    /**
     * Returns the old process's secret key of this name, or null if it has passed none. The key is returned only once,
     * because this object lives as long as the process, and so longer than a key that is rotated.
     */
    public @Nullable String takeKey(String name) {
        return keys.remove(name);
    }

    /** Goes on with the clients of UDP listeners: a line and a socket for each, which are the taker's. */
    @FunctionalInterface
    public interface Sessions {
        void take(List<String> lines, List<Integer> descriptors);
    }

    /** Opens the member of the store, which the old process has closed. */
    @FunctionalInterface
    public interface Member {
        void open() throws IOException;
    }

    /** Whether there is one, by the environment of this process. */
    public static boolean isNamed(Map<String, String> environment) {
        return !environment.getOrDefault(VARIABLE, "").isEmpty();
    }

    /**
     * This process accepts clients. Closes the sockets that it has no use for, and waits until the old process has left
     * every address.
     *
     * @param sessions is told of all there are, once, and reads datagrams from then on
     * @param member is told if the old process had one, and has closed it; otherwise whoever has one opens it
     *     afterwards
     * @return false if the old process goes on, as it has thought better of it or the member cannot be opened; this one
     *     is to end then
     */
    public boolean serves(Sessions sessions, Member member) {
        sockets.close();
        try {
            return takeOver(sessions, member);
        } finally {
            link.close();
        }
    }

    private boolean takeOver(Sessions sessions, Member member) {
        List<String> lines = new ArrayList<>();
        List<Integer> descriptors = new ArrayList<>();
        boolean hasAll = false;
        try {
            link.send(MessageType.SERVES);
            Packet next = link.receive(PATIENCE);
            while (next != null && next.word() != MessageType.ALONE) {
                if (next.word() == MessageType.SESSIONS) {
                    lines.addAll(next.lines());
                    descriptors.addAll(next.descriptors());
                } else if (next.word() == MessageType.THAT_IS_ALL) {
                    hasAll = true;
                    sessions.take(lines, descriptors);
                    link.send(MessageType.HAS_ALL);
                } else if (next.word() == MessageType.MEMBER && !open(member)) {
                    return false;
                }
                next = link.receive(PATIENCE);
            }
            if (next != null) {
                return true;
            }
        } catch (IOException _) {
            // The old process has ended, or does not answer any more.
        }
        if (ProcessHandle.of(process).isPresent()) {
            return false;
        }
        if (!hasAll) {
            sessions.take(lines, descriptors);
        }
        return true;
    }

    private boolean open(Member member) throws IOException {
        try {
            member.open();
        } catch (IOException e) {
            refuse("cannot open the store member: " + e.getMessage());
            return false;
        }
        link.send(MessageType.HAS_MEMBER);
        return true;
    }

    /** This process cannot take over. */
    public void refuse(String why) {
        refuse(link, why);
    }

    /**
     * Sends the old process the reason why this one exits, on a connection of its own, so that it works before {@link
     * #of} and after {@link #close}. Does nothing unless a process is waiting for this one to take over.
     */
    public static void reportFailure(Map<String, String> environment, String why) {
        if (isNamed(environment) && !why.isBlank()) {
            try (HandoverLink link = HandoverLink.to(Path.of(environment.getOrDefault(VARIABLE, "")))) {
                refuse(link, why);
            } catch (IOException _) {
                // The handover is over.
            }
        }
    }

    private static void refuse(HandoverLink link, String why) {
        try {
            String words = why.length() > MAX_WORDS ? why.substring(0, MAX_WORDS) : why;
            link.send(MessageType.REFUSES, words.lines().toList(), List.of());
        } catch (IOException _) {
            // The old one sees that this one ends.
        }
    }

    @Override
    public void close() {
        sockets.close();
        link.close();
    }
}
