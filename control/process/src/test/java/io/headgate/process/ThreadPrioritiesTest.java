package io.headgate.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Await;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class ThreadPrioritiesTest {
    private final CountDownLatch end = new CountDownLatch(1);

    @AfterEach
    void stop() {
        end.countDown();
    }

    /** Runs in a JVM of its own, because tests run without the C2 compiler. */
    static final class WithBothCompilers {
        private WithBothCompilers() {}

        static void main() throws IOException {
            int before = SystemThread.named("VM Thread").getFirst().nice();

            assertThat(ThreadPriorities.lowerCompilers()).isPositive();
            assertThat(SystemThread.named("C2 CompilerThre"))
                    .isNotEmpty()
                    .allMatch(thread -> thread.nice() == ThreadPriorities.COMPILER_NICE);
            assertThat(SystemThread.named("C1 CompilerThre")).anyMatch(thread -> thread.nice() == before);
            assertThat(SystemThread.named("VM Thread").getFirst().nice()).isEqualTo(before);
            System.out.println("checked");
        }
    }

    @Test
    void onlyTheOptimizingCompilerGetsALowerPriority() throws Exception {
        Process jvm = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        WithBothCompilers.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(jvm.getInputStream().readAllBytes(), UTF_8);

        assertThat(jvm.waitFor()).as(output).isZero();
        assertThat(output).contains("checked");
    }

    @Test
    void loweringAThreadLeavesTheOthersAlone() throws Exception {
        int before = SystemThread.named("VM Thread").getFirst().nice();
        Thread last = Thread.ofPlatform().name("comes-last").start(() -> {
            ThreadPriorities.lowerCurrentThread();
            try {
                end.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
        Await.until("it has said so", () -> last.getState() == Thread.State.WAITING);

        assertThat(SystemThread.named("comes-last").getFirst().nice()).isEqualTo(ThreadPriorities.NICE);
        assertThat(SystemThread.named("VM Thread").getFirst().nice()).isEqualTo(before);
    }
}
