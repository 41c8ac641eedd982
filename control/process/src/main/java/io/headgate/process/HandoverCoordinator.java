package io.headgate.process;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.base.ErrorText;
import io.headgate.handover.HandoverClient;
import io.headgate.handover.HandoverLink;
import io.headgate.handover.HandoverLink.MessageType;
import io.headgate.handover.HandoverLink.Packet;
import io.headgate.handover.HandoverStateMachine;
import io.headgate.handover.HandoverStateMachine.Effect;
import io.headgate.handover.HandoverStateMachine.Input;
import io.headgate.handover.InheritedSockets;
import io.headgate.handover.SystemdNotifier;
import io.headgate.proxy.l4.UdpSessionHandover;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.File;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hands this process over to a successor by executing the effects of {@link HandoverStateMachine}. It runs one handover
 * at a time on the calling thread; any thread may {@link #stop} it.
 */
public final class HandoverCoordinator {
    /** How soon it is seen that the new process has ended, or that this one is told to stop. */
    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

    private static final long END_PATIENCE_SECONDS = 5;

    private static final long PROGRESS_SECONDS = 5;

    /** The anonymous memory of a proxy with TLS at the peak of its warm-up. */
    private static final long WARM_UP_BYTES = 136L << 20;

    /** The estimated memory of a successor that starts without a warm-up, before its first request. */
    private static final long MIN_SUCCESSOR_BYTES = 80L << 20;

    /** With the longest warm-up, this stays below the ten minutes that the packaged unit allows for a reload. */
    private static final Duration PENDING_CHANGE_TIMEOUT = Duration.ofMinutes(3);

    /** What this process does of it. */
    public interface Node {
        /** Why it cannot be handed over; null if it can. */
        @Nullable
        String obstacle();

        /** Describes a change of the configuration whose result the handover should wait for; null for none. */
        default @Nullable String pendingChange() throws IOException {
            return null;
        }

        /** Returns why the new process serves an earlier configuration instead of the file; null if it serves that. */
        default @Nullable String whyNotAccepted() {
            return null;
        }

        /** Lets no other configuration come into force until that is closed. */
        MaintenanceThread.Hold holdConfiguration() throws IOException;

        /** What health checks have found, a line each. */
        List<String> verdicts();

        /** Returns the secret keys that the new process continues with, by names without spaces. Each is one line. */
        default Map<String, String> keys() {
            return Map.of();
        }

        /** Saves the state that the new process starts from, such as that of rate limits. */
        default void saveState() {}

        /** Resumes the work that {@link #saveState} has paused, because the handover has failed. */
        default void keepServing() {}

        /** Whether it keeps a member of the store. */
        boolean hasMember();

        /** Gives up leading the store, and closes the member. */
        void giveMember();

        /** Opens it again. */
        void takeMemberBack() throws IOException;

        /** Reads no datagrams of layer 4, and gives their clients with the sockets of their endpoints. */
        List<UdpSessionHandover> pauseDatagrams();

        void resumeDatagrams();

        /**
         * Leaves every address to the new process, and then ends what is under way. Returns when the addresses are
         * left.
         */
        void leave(long process) throws IOException;
    }

    private final Node node;
    private final List<String> arguments;
    private final EventLog events;
    private final SystemdNotifier manager;
    private final Supplier<CgroupMemory> cgroup;
    private volatile boolean isStopped;

    /** @param arguments of this process, which the new one gets, too */
    public HandoverCoordinator(Node node, List<String> arguments, EventLog events, SystemdNotifier manager) {
        this(node, arguments, events, manager, CgroupMemory::ofThisProcess);
    }

    /** @param cgroup called for each handover, because a limit may change while the process runs */
    HandoverCoordinator(
            Node node,
            List<String> arguments,
            EventLog events,
            SystemdNotifier manager,
            Supplier<CgroupMemory> cgroup) {
        this.node = node;
        this.arguments = List.copyOf(arguments);
        this.events = events;
        this.manager = manager;
        this.cgroup = cgroup;
    }

    /** Returns why this process cannot be replaced, whatever it serves; null if it can. */
    public static @Nullable String obstacleOfProcess() {
        return ProcessHandle.current().pid() == 1
                ? "this is process 1 of a container, which would stop when it exits. Start a second"
                        + " container instead."
                : null;
    }

    /** This process ends: a handover under way comes to nothing, unless it is over but for words. */
    void stop() {
        isStopped = true;
    }

    /**
     * Hands over.
     *
     * @param isWarmUpAllowed false makes the new process skip its warm-up
     * @param say told what happens, line by line
     * @return null when the new process serves the current configuration; otherwise why it serves an earlier one, or
     *     why it does not serve and all is as before
     */
    public @Nullable String handOver(boolean isWarmUpAllowed, Consumer<String> say) {
        String obstacle = node.obstacle();
        if (obstacle != null) {
            return obstacle;
        }
        manager.reloading("handing over to a new process", System.nanoTime());
        awaitPendingChange(say);
        CgroupMemory memory = cgroup.get();
        if (unlessShortOf(memory, MIN_SUCCESSOR_BYTES, new Input.Tick()) instanceof Input.Failed(var why)) {
            reportFailure(why);
            return why;
        }
        try (var attempt = new Attempt(isWarmUpAllowed && hasRoomForWarmUp(memory, say), say)) {
            var handover = new HandoverStateMachine(node.hasMember());
            attempt.carryOut(handover, handover.begin(System.nanoTime()));
            while (!handover.isOver()) {
                Input input = isStopped ? new Input.Stopped() : attempt.next();
                boolean isGrowing = handover.state() == HandoverStateMachine.State.STARTING
                        || handover.state() == HandoverStateMachine.State.PREPARING;
                if (isGrowing && (input instanceof Input.Tick || input instanceof Input.Serves)) {
                    input = unlessShortOf(memory, /* moreBytes= */ 0, input);
                }
                attempt.carryOut(handover, handover.step(input, System.nanoTime()));
            }
            String notAccepted = node.whyNotAccepted();
            return attempt.problem != null || notAccepted == null
                    ? attempt.problem
                    : "the new process has taken over with the last accepted configuration, because " + notAccepted;
        }
    }

    private void reportFailure(String why) {
        events.publish(
                NodeEvent.Kind.PROBLEM,
                "handover failed" + (isStopped ? ": " : ", this process keeps serving: ") + why);
        manager.ready("serving; a handover failed: " + why);
    }

    private static boolean hasRoomForWarmUp(CgroupMemory memory, Consumer<String> say) {
        String shortage = memory.shortage(WARM_UP_BYTES);
        if (shortage != null) {
            say.accept("there is too little memory for a warm-up: " + shortage);
        }
        return shortage == null;
    }

    private static Input unlessShortOf(CgroupMemory memory, long moreBytes, Input input) {
        String shortage = memory.shortage(moreBytes);
        return shortage == null
                ? input
                : new Input.Failed("there is too little memory for two processes: " + shortage
                        + ". Raise the limit, or restart the node instead.");
    }

    private void awaitPendingChange(Consumer<String> say) {
        long deadlineNanos = System.nanoTime() + PENDING_CHANGE_TIMEOUT.toNanos();
        String said = "";
        try {
            while (!isStopped && deadlineNanos - System.nanoTime() > 0) {
                String change = node.pendingChange();
                if (change == null) {
                    return;
                }
                if (!change.equals(said)) {
                    said = change;
                    say.accept("waiting for the end of a configuration change: " + change);
                }
                Thread.sleep(LOOK_AGAIN);
            }
        } catch (IOException _) {
            // The handover needs the same lock, and reports the failure if it lasts.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** What one handover has open. */
    private final class Attempt implements AutoCloseable {
        private final boolean isWarmUpAllowed;
        private final Consumer<String> say;
        private final long startNanos = System.nanoTime();
        private long reportedSeconds;
        private HandoverLink.@Nullable Listener door;
        private @Nullable Process process;
        private @Nullable HandoverLink link;
        private MaintenanceThread.@Nullable Hold hold;
        private @Nullable String problem;
        private boolean acceptsKeys;

        Attempt(boolean isWarmUpAllowed, Consumer<String> say) {
            this.isWarmUpAllowed = isWarmUpAllowed;
            this.say = say;
        }

        /** Waits for what the new process says or does, for a moment. */
        Input next() {
            try {
                HandoverLink from = link;
                if (from == null && door != null) {
                    reportWait();
                    from = door.accept(LOOK_AGAIN);
                    link = from;
                }
                Packet parcel = from == null ? null : from.receive(LOOK_AGAIN);
                return parcel == null ? new Input.Failed(end()) : input(parcel);
            } catch (SocketTimeoutException _) {
                boolean isGone = link == null && process != null && !process.isAlive();
                return isGone ? new Input.Failed(end()) : new Input.Tick();
            } catch (IOException e) {
                return new Input.Failed(ErrorText.of(e));
            }
        }

        private void reportWait() {
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
            if (seconds >= reportedSeconds + PROGRESS_SECONDS) {
                reportedSeconds = seconds;
                say.accept("waiting for the new process to start" + (isWarmUpAllowed ? " and warm up" : "") + ": "
                        + seconds + " s");
            }
        }

        private Input input(Packet parcel) throws IOException {
            return switch (parcel.word()) {
                case GREETING -> {
                    acceptsKeys = parcel.lines().contains(HandoverLink.ACCEPTS_KEYS);
                    yield new Input.Greeted(format(parcel), link().process());
                }
                case SERVES -> new Input.Serves();
                case HAS_ALL -> new Input.HasAll();
                case HAS_MEMBER -> new Input.HasMember();
                case REFUSES -> new Input.Failed(refusal(parcel));
                case SOCKETS, VERDICTS, KEYS, THAT_IS_ALL, SESSIONS, MEMBER, ALONE ->
                    new Input.Failed("the new process sent the unexpected message " + parcel.word());
            };
        }

        private static String refusal(Packet packet) {
            return "the new process refused to take over: " + String.join("; ", packet.lines());
        }

        /** Returns the reason that the new process has sent with {@link HandoverClient#reportFailure}, or null. */
        private @Nullable String reportedFailure() {
            try (HandoverLink report = door == null ? null : door.accept(LOOK_AGAIN)) {
                Packet packet = report == null ? null : report.receive(LOOK_AGAIN);
                return packet != null && packet.word() == MessageType.REFUSES ? refusal(packet) : null;
            } catch (IOException _) {
                return null;
            }
        }

        private static int format(Packet greeting) {
            String format = greeting.lines().isEmpty() ? "" : greeting.lines().getFirst();
            return format.matches("[0-9]{1,9}") ? Integer.parseInt(format) : 0;
        }

        private String end() {
            String how = "";
            try {
                if (process != null && process.waitFor(END_PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                    how = " with exit code " + process.exitValue();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return Objects.requireNonNullElse(
                    reportedFailure(),
                    "the new process exited" + how
                            + " before it started serving. See this process's log for its output.");
        }

        /**
         * In order. What cannot be done is an input again; what cannot be undone keeps nothing else from being undone.
         */
        void carryOut(HandoverStateMachine handover, List<Effect> effects) {
            for (Effect effect : effects) {
                try {
                    carryOut(effect);
                } catch (IOException | RuntimeException e) {
                    String why = ErrorText.of(e);
                    switch (handover.state()) {
                        case OVER -> {
                            problem = "the new process started serving and then exited: " + why;
                            return;
                        }
                        case FAILED -> events.publish(NodeEvent.Kind.PROBLEM, "after a failed handover: " + why);
                        case STARTING, PREPARING, PARTING, LENDING -> {
                            carryOut(handover, handover.step(new Input.Failed(why), System.nanoTime()));
                            return;
                        }
                    }
                }
            }
        }

        private void carryOut(Effect effect) throws IOException {
            switch (effect) {
                case Effect.Start() -> start();
                case Effect.HoldConfiguration() -> hold = node.holdConfiguration();
                case Effect.GiveSockets() -> {
                    node.saveState();
                    List<Integer> sockets = InheritedSockets.ofThisProcess();
                    say.accept("process " + link().process() + " takes " + sockets.size() + " sockets over");
                    link().send(MessageType.SOCKETS, List.of(), sockets);
                    link().send(MessageType.VERDICTS, node.verdicts(), List.of());
                    giveKeys();
                    link().send(MessageType.THAT_IS_ALL);
                }
                case Effect.GiveSessions() -> {
                    List<UdpSessionHandover> clients = node.pauseDatagrams();
                    if (!clients.isEmpty()) {
                        link().send(
                                        MessageType.SESSIONS,
                                        clients.stream()
                                                .map(UdpSessionHandover::line)
                                                .toList(),
                                        clients.stream()
                                                .map(UdpSessionHandover::descriptor)
                                                .toList());
                    }
                    link().send(MessageType.THAT_IS_ALL);
                }
                case Effect.GiveMember() -> {
                    say.accept("the member of the store changes hands");
                    node.giveMember();
                    link().send(MessageType.MEMBER);
                }
                case Effect.TakeMemberBack() -> node.takeMemberBack();
                case Effect.Leave(var successor) -> leave(successor);
                case Effect.TakeSessionsBack() -> node.resumeDatagrams();
                case Effect.FreeConfiguration() -> free();
                case Effect.EndNewProcess() -> endNewProcess();
                case Effect.GiveUp(var why) -> {
                    problem = why;
                    node.keepServing();
                    reportFailure(why);
                }
            }
        }

        private void giveKeys() throws IOException {
            if (acceptsKeys) {
                List<String> lines = node.keys().entrySet().stream()
                        .map(key -> key.getKey() + " " + key.getValue())
                        .toList();
                link().send(MessageType.KEYS, lines, List.of());
            }
        }

        private void start() throws IOException {
            List<String> command = LaunchArguments.command(arguments);
            Path waiting = HandoverSocket.forSuccessor(HandoverSocket.ofThisProcess());
            door = HandoverLink.open(waiting);
            var builder = new ProcessBuilder(manager.isPresent() ? LaunchArguments.detachable(command) : command)
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.INHERIT);
            HandoverClient.name(builder.environment(), waiting, isWarmUpAllowed);
            process = builder.start();
            say.accept("started " + command.getFirst());
        }

        private HandoverLink link() throws IOException {
            if (link == null) {
                throw new IOException("the new process has not connected");
            }
            return link;
        }

        private void leave(long successor) throws IOException {
            String what = "process " + successor + " serves";
            try {
                node.leave(successor);
            } finally {
                detach();
                // It does, whatever may still be open here.
                manager.replacedBy(successor, what);
                link().send(MessageType.ALONE);
            }
            say.accept(what + "; process " + ProcessHandle.current().pid() + " ends what is under way");
            events.publish(
                    NodeEvent.Kind.DRAINING,
                    what + " from now on",
                    fields(entry("successor", Long.toString(successor))));
        }

        /**
         * Kills the shell of {@link LaunchArguments#detachable}. systemd checks the parent only once, when it gets the
         * PID.
         */
        private void detach() {
            if (manager.isPresent() && process != null) {
                process.destroyForcibly().onExit().join();
            }
        }

        private void free() {
            if (hold != null) {
                hold.close();
                hold = null;
            }
        }

        private void endNewProcess() {
            Process its = process;
            if (its == null) {
                return;
            }
            // A launcher may be building the program still.
            its.descendants().forEach(ProcessHandle::destroy);
            its.destroy();
            try {
                if (!its.waitFor(END_PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                    // The shell of Launch.detachable is spared: its exit shows that the new process has exited.
                    its.descendants().forEach(ProcessHandle::destroyForcibly);
                    if (!manager.isPresent()) {
                        its.destroyForcibly();
                    }
                    its.waitFor(END_PATIENCE_SECONDS, TimeUnit.SECONDS);
                }
            } catch (InterruptedException _) {
                its.descendants().forEach(ProcessHandle::destroyForcibly);
                its.destroyForcibly();
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void close() {
            free();
            if (link != null) {
                link.close();
            }
            if (door != null) {
                door.close();
            }
        }
    }
}
