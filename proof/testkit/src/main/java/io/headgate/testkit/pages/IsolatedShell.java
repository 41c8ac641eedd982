package io.headgate.testkit.pages;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A shell with its own directory and its own process and network namespaces, so that a page can use any port and
 * address even while another page uses the same. Processes started in it exit with the shell. Requires Linux, {@code
 * unshare}, and either root or unprivileged user namespaces. Confined to one thread.
 */
final class IsolatedShell implements AutoCloseable {
    /** For one command, on a machine that is busy. */
    private static final int PATIENCE_SECONDS = 120;

    /** What a command printed, on both outputs. */
    record Output(int exitCode, List<String> lines) {}

    private final Path folder;
    private final Process shell;
    private final BufferedWriter commands;
    private final BufferedReader answers;
    private final ExecutorService reading = Executors.newVirtualThreadPerTaskExecutor();
    private int typed;

    private IsolatedShell(Path folder, Process shell) {
        this.folder = folder;
        this.shell = shell;
        this.commands = shell.outputWriter(StandardCharsets.UTF_8);
        this.answers = shell.inputReader(StandardCharsets.UTF_8);
    }

    /**
     * @param folder an empty one; commands are typed in {@code here} below it
     * @param setUp the script that makes a machine of it, the first that the shell reads
     * @throws IOException with what {@code setUp} said, if it failed
     */
    static IsolatedShell start(Path folder, Path setUp) throws IOException {
        Path here = Files.createDirectory(folder.resolve("here"));
        boolean root = "root".equals(System.getProperty("user.name"));
        List<String> unshare =
                List.of("unshare", "--mount", "--net", "--pid", "--fork", "--mount-proc", "--kill-child");
        var command = new ArrayList<>(unshare);
        command.addAll(root ? List.of() : List.of("--user", "--map-root-user"));
        command.addAll(List.of("bash", "--norc", "--noprofile"));
        Process shell = new ProcessBuilder(command)
                .directory(here.toFile())
                .redirectError(folder.resolve("errors").toFile())
                .start();
        // Whoever is told to stop leaves no process behind either.
        Runtime.getRuntime().addShutdownHook(new Thread(shell::destroyForcibly));
        var machine = new IsolatedShell(folder, shell);
        Output said = machine.type(". '" + setUp.toAbsolutePath() + "'");
        if (said.exitCode() != 0) {
            machine.close();
            throw new IOException(
                    setUp + ": " + String.join("\n", said.lines()) + Files.readString(folder.resolve("errors")));
        }
        return machine;
    }

    void write(String name, String text) throws IOException {
        Files.writeString(folder.resolve("here").resolve(name), text);
    }

    /** The shell reads it as if it had been typed: variables stay, and so do programs in the background. */
    Output type(String command) throws IOException {
        Path script = Files.writeString(folder.resolve("typed-" + ++typed), command + "\n");
        Path output = folder.resolve("said-" + typed);
        int exitCode;
        try {
            commands.write(". '%s' >'%s' 2>&1 </dev/null; echo $?\n".formatted(script, output));
            commands.flush();
            exitCode = answer();
        } catch (IOException _) { // of a pipe: the shell has ended
            exitCode = -1;
        }
        return new Output(
                exitCode,
                Files.exists(output) ? Files.readString(output).lines().toList() : List.of());
    }

    private int answer() throws IOException {
        Future<String> answer = reading.submit(answers::readLine);
        try {
            return Integer.parseInt(answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
        } catch (TimeoutException | ExecutionException | NumberFormatException _) {
            shell.destroyForcibly();
            return -1;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return -1;
        }
    }

    /** Returns when all that was started there has ended. */
    @Override
    public void close() {
        try {
            commands.close(); // with the first of its processes the kernel ends all of them
            if (!shell.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                shell.destroyForcibly();
            }
        } catch (IOException _) { // it has ended before
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        reading.shutdownNow();
    }
}
