package io.headgate.specs;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import tlc2.TLC;
import tlc2.output.EC;

/**
 * Runs TLC on a model in a separate process, because TLC's state is static and one process can check only one model.
 * The process exits with this one and writes nothing to the specifications' directory.
 *
 * @param specFolder where the modules are that others build on
 * @param workers threads that search; with one of them the order of the search, and so the trace, is always the same
 * @param timeout after which the process is ended and the model counts as undecided
 */
public record Tlc(Path specFolder, int workers, Duration timeout) {
    /** Most of a short run is the start, so TLC's classes come from an archive that a first run leaves here. */
    private static final Path CLASSES = location(Tlc.class).resolveSibling("tlc-" + Runtime.version() + ".jsa");

    /**
     * A search begins, and its time with it, when there is a core for it. JUnit's pool does not see to that: for each
     * thread that waits for a process it starts another one, with another test.
     */
    private static final Semaphore CORES = new Semaphore(Runtime.getRuntime().availableProcessors(), /* fair= */ true);

    public Tlc {
        if (workers < 1 || workers > 1024) {
            throw new IllegalArgumentException("workers: " + workers + " (expected: 1..1024)");
        }
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("timeout: " + timeout + " (expected: more than 0)");
        }
    }

    /**
     * Waits until TLC has searched all of {@code model}, or found what refutes it, or the time is over.
     *
     * @param progress is told from time to time, on a thread of this call, how far the search is
     */
    public Result run(Model model, Consumer<Progress> progress) throws IOException, InterruptedException {
        var scratch = Files.createTempDirectory("specs-");
        try {
            CORES.acquire();
            try {
                return run(model, scratch, progress);
            } finally {
                CORES.release();
            }
        } finally {
            delete(scratch);
        }
    }

    private Result run(Model model, Path scratch, Consumer<Progress> progress)
            throws IOException, InterruptedException {
        var started = System.nanoTime();
        var process = new ProcessBuilder(command(model, scratch))
                .directory(model.folder().toFile())
                .redirectErrorStream(true)
                .start();
        var killer = new Thread(process::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(killer);
        try {
            var verdict = CompletableFuture.supplyAsync(() -> read(process, progress), Thread::startVirtualThread)
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            keepClasses(scratch);
            return verdict.result(Duration.ofNanos(System.nanoTime() - started));
        } catch (TimeoutException _) {
            return new Result(new Outcome.Undecided("no verdict after " + timeout), 0, 0, 0, timeout);
        } catch (ExecutionException e) {
            throw new IOException(model + ": the output of TLC could not be read", e);
        } finally {
            process.destroyForcibly().waitFor();
            Runtime.getRuntime().removeShutdownHook(killer);
        }
    }

    private static Verdict read(Process process, Consumer<Progress> progress) {
        var verdict = new Verdict();
        try (var output = process.inputReader()) {
            new MessageReader(output, message -> {
                        if (message.code() == EC.TLC_PROGRESS_STATS) {
                            Progress.of(message).ifPresent(progress);
                        }
                        verdict.take(message);
                    })
                    .readAll();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return verdict;
    }

    private List<String> command(Model model, Path scratch) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(workers == 1 ? shortRun(scratch) : List.of("-XX:+UseParallelGC"));
        command.addAll(List.of(
                "-Djava.io.tmpdir=" + scratch,
                "-DTLA-Library=" + specFolder,
                "-cp",
                jar().toString(),
                TLC.class.getName(),
                "-tool",
                "-difftrace",
                "-deadlock", // means: do not look for deadlocks; models are finite, and all of them end
                "-workers",
                Integer.toString(workers),
                "-fp", // the polynomial of the fingerprints, which else is drawn
                "0",
                "-config",
                model.configuration().getFileName().toString(),
                "-metadir",
                scratch.resolve("states").toString(),
                model.module()));
        return command;
    }

    private static List<String> shortRun(Path scratch) {
        var classes = Files.exists(CLASSES)
                ? "-XX:SharedArchiveFile=" + CLASSES
                : "-XX:ArchiveClassesAtExit=" + newClasses(scratch);
        return List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", classes, "-Xlog:disable");
    }

    /** Where a run writes the archive: who maps one that is not whole yet crashes. */
    private static Path newClasses(Path scratch) {
        return CLASSES.resolveSibling(scratch.getFileName() + ".jsa");
    }

    private static void keepClasses(Path scratch) throws IOException {
        var written = newClasses(scratch);
        if (Files.exists(written)) {
            Files.move(written, CLASSES, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static Path jar() {
        var jar = location(TLC.class);
        if (!jar.toString().endsWith(".jar")) {
            throw new IllegalStateException(jar + " (expected: the jar of TLC, on the class path "
                    + System.getProperty("java.class.path").replace(File.pathSeparator, " ") + ")");
        }
        return jar;
    }

    private static Path location(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void delete(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
