package io.headgate.sandbox;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Builds the commands that run inside a sandbox with an application's user, environment and working directory.
 *
 * @param prefix that leads them there, as its user
 * @param environment all that they find
 * @param folder in which they run
 */
record SandboxLauncher(List<String> prefix, Map<String, String> environment, Path folder) {
    /** Both outputs are one. */
    ProcessBuilder command(List<String> command) {
        List<String> whole = new ArrayList<>(prefix);
        whole.addAll(List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", folder.toString()));
        whole.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(whole)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }
}
