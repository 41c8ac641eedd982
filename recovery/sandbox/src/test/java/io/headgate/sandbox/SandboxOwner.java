package io.headgate.sandbox;

import io.headgate.sandbox.model.ApplicationReadyCheck;
import io.headgate.sandbox.model.ApplicationSpec;
import io.headgate.sandbox.model.SandboxSettings;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A process that opens sandboxes. In each, one process detaches from its parent and never exits, and another makes an
 * outbound call. Prints each sandbox's directory and the caller's output, and closes the sandboxes at the end of its
 * input.
 */
final class SandboxOwner {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private SandboxOwner() {}

    /**
     * Opens them.
     *
     * @param arguments a folder, and how many
     */
    public static void main(String[] arguments) throws Exception {
        if (!Sandbox.missing().isEmpty()) {
            throw new IllegalStateException(Sandbox.missing().toString());
        }
        Path folder = Path.of(arguments[0]);
        List<Sandbox> bubbles = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
            Sandbox bubble = Sandbox.open(new SandboxSettings(
                    folder,
                    Map.of("db.example", List.of(InetAddress.ofLiteral("10.1.0.5"))),
                    List.of(),
                    Map.of(),
                    List.of(),
                    List.of()));
            bubbles.add(bubble);
            bubble.start(application(
                    "left-" + ProcessHandle.current().pid(),
                    new ApplicationReadyCheck.Runs(),
                    "trap '' TERM; (setsid sleep 1000 &); sleep 1000"));
            bubble.start(application(
                    "caller",
                    new ApplicationReadyCheck.Ends(),
                    "id -u; curl -sS https://a.example/; getent hosts db.example"));
            String said = bubble.awaitReady().getLast().logEnd();
            System.out.println(bubble.folder() + " " + said.replaceAll("\\s+", " "));
        }
        while (System.in.read() >= 0) {
            // until there is nobody who wants anything
        }
        bubbles.forEach(Sandbox::close);
    }

    private static ApplicationSpec application(String name, ApplicationReadyCheck ready, String script) {
        return new ApplicationSpec(
                name, List.of("sh", "-c", script), Path.of("/"), Map.of("A", "b"), "", ready, PATIENCE);
    }
}
