package io.headgate.nftables;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs an installed command-line tool, such as {@code nft} or {@code conntrack}, and waits for it to exit.
 *
 * @param from the Debian package that brings it
 */
record NetfilterTool(String name, String from) {
    /** Where Debian and others have what is for root; not in the path of every user. */
    private static final String SYSTEM_FOLDERS = "/usr/sbin:/sbin:/usr/local/sbin";

    /** @param said on both outputs, without blanks around it */
    record Outcome(int exitCode, String said) {}

    /** @throws IOException if it is not here, or cannot be started */
    Outcome run(String input, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(find()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var output = process.getInputStream()) {
            // It reads all before it says anything.
            try (OutputStream commands = process.getOutputStream()) {
                commands.write(input.getBytes(UTF_8));
            } catch (IOException _) {
                // It ended early, and says why.
            }
            String said = new String(output.readAllBytes(), UTF_8);
            return new Outcome(process.waitFor(), said.strip());
        } catch (InterruptedException _) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + name);
        }
    }

    /** @throws IOException if it is not here */
    String find() throws IOException {
        String path = System.getenv().getOrDefault("PATH", "") + ":" + SYSTEM_FOLDERS;
        for (String folder : path.split(File.pathSeparator, -1)) {
            Path program = Path.of(folder, name);
            if (!folder.isEmpty() && Files.isExecutable(program)) {
                return program.toString();
            }
        }
        throw new IOException(name + " was not found in " + path + ". Install it (Debian package: " + from + ").");
    }
}
