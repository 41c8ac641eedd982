package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs real programs, such as etcdctl, for tests. */
final class Programs {
    /** Long enough for a slow machine; nothing waits that long when all is well. */
    static final long PATIENCE_SECONDS = 60;

    private Programs() {}

    /** What a program said, and how it ended. */
    record Ended(int exitCode, String output) {}

    /**
     * Runs a program to its end. Both of its outputs go to a file in this folder, so that it never waits for a reader.
     */
    static Ended run(Path folder, Map<String, String> environment, List<String> command, String input)
            throws IOException, InterruptedException {
        Counterparts.require(command.getFirst());
        Path file = Files.writeString(Files.createTempFile(folder, "input", ".txt"), input);
        Path output = Files.createTempFile(folder, "output", ".txt");
        var builder = new ProcessBuilder(new ArrayList<>(command))
                .redirectInput(file.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        boolean ended = process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS);
        process.destroyForcibly();
        String said = Files.readString(output);
        assertThat(ended).as("%s ends: %s", command, said).isTrue();
        return new Ended(process.exitValue(), said);
    }
}
