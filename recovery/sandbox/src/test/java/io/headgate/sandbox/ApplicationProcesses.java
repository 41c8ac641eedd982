package io.headgate.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sandbox.egress.SocketOwners;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The processes of an application, including all that it has started, as seen from outside.
 *
 * @param processes at one moment
 */
record ApplicationProcesses(List<ProcessHandle> processes) {
    private static final int PATIENCE_SECONDS = 60;

    /** Looks at what descends from who opened the bubble, and at nobody else's processes. */
    static ApplicationProcesses by(ProcessHandle owner, String application) {
        return new ApplicationProcesses(owner.descendants()
                .filter(process -> environment(process).contains(SocketOwners.MARK + "=" + application + "\0"))
                .toList());
    }

    private static String environment(ProcessHandle process) {
        try {
            Path file = Path.of("/proc", Long.toString(process.pid()), "environ");
            return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return ""; // it has ended meanwhile
        }
    }

    void assertThatAllEnd() {
        assertThat(processes)
                .allSatisfy(process -> assertThat(process.onExit()).succeedsWithin(PATIENCE_SECONDS, TimeUnit.SECONDS));
    }
}
