package io.headgate.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.PrivateFiles;
import io.headgate.handover.HandoverClient;
import io.headgate.handover.HandoverLink;
import io.headgate.handover.HandoverLink.MessageType;
import io.headgate.handover.SystemdNotifier;
import io.headgate.proxy.l4.UdpSessionHandover;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.PackedClassPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the old process's behaviour when a handover fails, step by step. */
@Tag("slow")
class HandoverCoordinatorTest {
    @TempDir
    Path folder;

    /** A new process that takes over all but the member of the store, which it cannot open. */
    static final class WithoutMember {
        private WithoutMember() {}

        public static void main(String[] none) throws IOException {
            try (HandoverClient before = Objects.requireNonNull(HandoverClient.of(System.getenv()))) {
                before.serves((_, _) -> {}, () -> {
                    throw new IOException("the new process cannot open it");
                });
            }
        }
    }

    /** A new process that rejects the handover, and gives the key that it has received as its reason. */
    static final class WithKeys {
        private WithKeys() {}

        public static void main(String[] none) throws IOException {
            try (HandoverClient before = Objects.requireNonNull(HandoverClient.of(System.getenv()))) {
                before.refuse(before.takeKey("example") + ", then " + before.takeKey("example"));
            }
        }
    }

    /** Greets as the releases without keys do, and gives the messages that it has received as its reason. */
    static final class WithoutKeys {
        private WithoutKeys() {}

        public static void main(String[] none) throws IOException {
            try (HandoverLink link = HandoverLink.to(Path.of(System.getenv("HEADGATE_PREDECESSOR")))) {
                link.send(MessageType.GREETING, "1");
                List<MessageType> received = new ArrayList<>();
                while (!received.contains(MessageType.THAT_IS_ALL)) {
                    received.add(Objects.requireNonNull(link.receive(Duration.ofMinutes(1)))
                            .word());
                }
                link.send(MessageType.REFUSES, received.toString());
            }
        }
    }

    /** A new process that rejects the handover, and gives as its reason whether it may warm up. */
    static final class ReportsWarmUp {
        private ReportsWarmUp() {}

        public static void main(String[] none) throws IOException {
            try (HandoverClient before = Objects.requireNonNull(HandoverClient.of(System.getenv()))) {
                before.refuse("warm-up: " + HandoverClient.isWarmUpAllowed(System.getenv()));
            }
        }
    }

    /** A new process that fails after it has received the sockets, and has closed its link when it sends the reason. */
    static final class FailsLate {
        private FailsLate() {}

        public static void main(String[] none) throws IOException {
            Objects.requireNonNull(HandoverClient.of(System.getenv())).close();
            HandoverClient.reportFailure(System.getenv(), "the disk is full");
        }
    }

    /** A new process that fills the cgroup after it has received the sockets, and then serves. */
    static final class Grows {
        private Grows() {}

        public static void main(String[] statistics) throws IOException {
            try (HandoverClient before = Objects.requireNonNull(HandoverClient.of(System.getenv()))) {
                Files.writeString(Path.of(statistics[0]), "anon " + (240 << 20));
                before.serves((_, _) -> {}, () -> {});
            }
        }
    }

    /** Writes down what it is told, and cannot open its member again either. */
    private static final class Node implements HandoverCoordinator.Node {
        final List<String> told = new ArrayList<>();

        @Override
        public @Nullable String obstacle() {
            return null;
        }

        @Override
        public MaintenanceThread.Hold holdConfiguration() {
            told.add("hold");
            return () -> told.add("free");
        }

        @Override
        public List<String> verdicts() {
            return List.of();
        }

        @Override
        public Map<String, String> keys() {
            return Map.of("example", "a secret");
        }

        @Override
        public boolean hasMember() {
            return true;
        }

        @Override
        public void giveMember() {
            told.add("give member");
        }

        @Override
        public void takeMemberBack() throws IOException {
            told.add("take member back");
            throw new IOException("the old process cannot open it either");
        }

        @Override
        public List<UdpSessionHandover> pauseDatagrams() {
            told.add("pause");
            return List.of();
        }

        @Override
        public void resumeDatagrams() {
            told.add("resume");
        }

        @Override
        public void leave(long process) {
            told.add("leave");
        }
    }

    @BeforeEach
    void createTheDirectoryOfTheSocket() throws IOException {
        PrivateFiles.createDirectories(
                Objects.requireNonNull(HandoverSocket.ofThisProcess().getParent()));
    }

    @AfterEach
    void forgetTheLauncher() {
        System.clearProperty(LaunchArguments.LAUNCHER);
    }

    @Test
    void underAServiceManagerTheExitCodeOfTheNewProcessIsReported() throws IOException {
        System.setProperty(LaunchArguments.LAUNCHER, "/bin/sh");
        var manager = SystemdNotifier.of(
                Map.of("NOTIFY_SOCKET", folder.resolve("notify").toString()));
        var succession = new HandoverCoordinator(
                new Node(), List.of("-c", "exit 7"), new EventLog(InstantSource.system()), manager);

        assertThat(succession.handOver(/* isWarmUpAllowed= */ true, _ -> {})).contains("with exit code 7");
    }

    @Test
    void theReasonOfAProcessThatHasClosedItsLinkIsReported() throws IOException {
        launch(FailsLate.class);
        var coordinator = new HandoverCoordinator(
                new Node(), List.of(), new EventLog(InstantSource.system()), SystemdNotifier.of(Map.of()));

        assertThat(coordinator.handOver(/* isWarmUpAllowed= */ true, _ -> {})).endsWith("the disk is full");
    }

    @Test
    void keysGoOnlyToAProcessThatAcceptsThem() throws IOException {
        var coordinator = new HandoverCoordinator(
                new Node(), List.of(), new EventLog(InstantSource.system()), SystemdNotifier.of(Map.of()));

        launch(WithKeys.class);
        assertThat(coordinator.handOver(/* isWarmUpAllowed= */ true, _ -> {})).endsWith("a secret, then null");
        launch(WithoutKeys.class);
        assertThat(coordinator.handOver(/* isWarmUpAllowed= */ true, _ -> {}))
                .endsWith("[SOCKETS, VERDICTS, THAT_IS_ALL]");
    }

    @Test
    void theWarmUpIsSkippedWhileTheCgroupHasNoRoomForIt() throws IOException {
        launch(ReportsWarmUp.class);
        HandoverCoordinator coordinator = inCgroupOf256MiB(new Node(), List.of());
        List<String> progress = new ArrayList<>();

        useMebibytes(60);
        assertThat(coordinator.handOver(/* isWarmUpAllowed= */ true, progress::add))
                .endsWith("warm-up: true");
        assertThat(progress).noneMatch(line -> line.contains("too little memory"));

        useMebibytes(120);
        assertThat(coordinator.handOver(/* isWarmUpAllowed= */ true, progress::add))
                .endsWith("warm-up: false");
        assertThat(progress).contains("there is too little memory for a warm-up: " + folder + " uses 120 of 256 MiB");
    }

    @Test
    void aNewProcessThatFillsTheCgroupIsEndedBeforeItGetsAnything() throws IOException {
        System.setProperty(LaunchArguments.LAUNCHER, "/bin/sh");
        Path pid = folder.resolve("pid");
        String grow = "echo $$ >\"$0\"; echo anon %s >\"$1\"; exec sleep 600".formatted(240 << 20);
        var node = new Node();
        HandoverCoordinator coordinator = inCgroupOf256MiB(
                node,
                List.of(
                        "-c",
                        grow,
                        pid.toString(),
                        folder.resolve("memory.stat").toString()));
        useMebibytes(60);

        assertThat(coordinator.handOver(/* isWarmUpAllowed= */ true, _ -> {}))
                .startsWith("there is too little memory for two processes: " + folder + " uses 240 of 256 MiB.");
        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())))
                .isEmpty();
        assertThat(node.told).isEmpty();
    }

    @Test
    void aNewProcessThatFillsTheCgroupWhileItPreparesDoesNotTakeOver() throws IOException {
        launch(Grows.class);
        var node = new Node();
        HandoverCoordinator coordinator =
                inCgroupOf256MiB(node, List.of(folder.resolve("memory.stat").toString()));
        useMebibytes(60);

        assertThat(coordinator.handOver(/* isWarmUpAllowed= */ true, _ -> {}))
                .startsWith("there is too little memory for two processes");
        assertThat(node.told).contains("hold").doesNotContain("pause");
    }

    @Test
    void noProcessIsStartedInACgroupThatHasNoRoomForIt() throws IOException {
        System.setProperty(LaunchArguments.LAUNCHER, "/bin/sh");
        Path started = folder.resolve("started");
        HandoverCoordinator coordinator = inCgroupOf256MiB(new Node(), List.of("-c", ": >\"$0\"", started.toString()));
        useMebibytes(160);

        assertThat(coordinator.handOver(/* isWarmUpAllowed= */ true, _ -> {}))
                .startsWith("there is too little memory for two processes");
        assertThat(started).doesNotExist();
    }

    private HandoverCoordinator inCgroupOf256MiB(Node node, List<String> arguments) throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve("proc/self")).resolve("cgroup"), "0::/\n");
        Files.writeString(folder.resolve("memory.max"), Integer.toString(256 << 20));
        return new HandoverCoordinator(
                node,
                arguments,
                new EventLog(InstantSource.system()),
                SystemdNotifier.of(Map.of()),
                () -> CgroupMemory.of(folder.resolve("proc"), folder));
    }

    private void useMebibytes(int used) throws IOException {
        Files.writeString(folder.resolve("memory.stat"), "anon " + (used << 20));
    }

    private void launch(Class<?> main) throws IOException {
        Path launcher = Files.writeString(folder.resolve("launcher"), """
            #!/bin/sh
            exec '%s' --enable-native-access=ALL-UNNAMED -cp '%s' '%s' "$@"
            """.formatted(
                Path.of(System.getProperty("java.home"), "bin", "java"), PackedClassPath.get(), main.getName()));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        System.setProperty(LaunchArguments.LAUNCHER, launcher.toString());
    }

    @Test
    void whatCannotBeUndoneKeepsNothingElseFromBeingUndone() throws IOException {
        launch(WithoutMember.class);
        var node = new Node();
        var events = new EventLog(InstantSource.system());

        String problem = new HandoverCoordinator(node, List.of(), events, SystemdNotifier.of(Map.of()))
                .handOver(/* isWarmUpAllowed= */ true, _ -> {});

        assertThat(problem).contains("the new process cannot open it");
        assertThat(node.told).containsExactly("hold", "pause", "give member", "resume", "take member back", "free");
        assertThat(events.since(0))
                .extracting(NodeEvent::message)
                .anyMatch(message -> message.contains("the old process cannot open it either"))
                .anyMatch(message -> message.startsWith("handover failed, this process keeps serving: "));
    }
}
