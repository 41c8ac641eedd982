package io.headgate.bench.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;

/** A temporary directory that is deleted with its contents when it is closed. */
public record ScratchDirectory(Path path) implements AutoCloseable {

    /** Makes one in {@code parent}, which is made too if it is not there. */
    public static ScratchDirectory in(Path parent) throws IOException {
        return new ScratchDirectory(Files.createTempDirectory(Files.createDirectories(parent), "headgate-bench"));
    }

    /** Also deletes the directory on an interrupt, after killing the child processes that write to it. */
    public void deleteOnExit() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::deleteAtExit, "delete-scratch"));
    }

    private void deleteAtExit() {
        for (var child : ProcessHandle.current().descendants().toList()) {
            child.destroyForcibly();
            child.onExit().join();
        }
        try {
            close();
        } catch (IOException failure) {
            System.err.println("could not delete " + path + ": " + failure);
        }
    }

    @Override
    public void close() throws IOException {
        delete(path);
    }

    /** Deletes a directory with its contents, if it exists. Synchronized, because a shutdown hook may call it too. */
    public static synchronized void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (var files = Files.walk(folder)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> {
                try {
                    Files.deleteIfExists(file);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }
}
