package io.headgate.sandbox;

import io.headgate.sandbox.model.Application;
import io.headgate.sandbox.model.BubbleSettings;
import io.headgate.sandbox.model.ReadyCheck;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A process that has opened bubbles: in each something that never ends has left its parent, and something else has
 * called out. Prints the folder of each and what the caller said, and closes them at the end of its input.
 */
final class BubbleOwner {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private BubbleOwner() {}

    /**
     * Opens them.
     *
     * @param arguments a folder, and how many
     */
    public static void main(String[] arguments) throws Exception {
        if (!Bubble.missing().isEmpty()) {
            throw new IllegalStateException(Bubble.missing().toString());
        }
        Path folder = Path.of(arguments[0]);
        List<Bubble> bubbles = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
            Bubble bubble = Bubble.open(new BubbleSettings(
                    folder,
                    Map.of("db.example", List.of(InetAddress.ofLiteral("10.1.0.5"))),
                    List.of(),
                    Map.of(),
                    List.of(),
                    List.of()));
            bubbles.add(bubble);
            bubble.start(application(
                    "left-" + ProcessHandle.current().pid(),
                    new ReadyCheck.Runs(),
                    "trap '' TERM; (setsid sleep 1000 &); sleep 1000"));
            bubble.start(application(
                    "caller", new ReadyCheck.Ends(), "id -u; curl -sS https://a.example/; getent hosts db.example"));
            String said = bubble.awaitReady().getLast().logEnd();
            System.out.println(bubble.folder() + " " + said.replaceAll("\\s+", " "));
        }
        while (System.in.read() >= 0) {
            // until there is nobody who wants anything
        }
        bubbles.forEach(Bubble::close);
    }

    private static Application application(String name, ReadyCheck ready, String script) {
        return new Application(name, List.of("sh", "-c", script), Path.of("/"), Map.of("A", "b"), "", ready, PATIENCE);
    }
}
