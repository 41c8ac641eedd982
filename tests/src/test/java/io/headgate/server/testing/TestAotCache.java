package io.headgate.server.testing;

import io.headgate.testkit.PackedClassPath;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * The AOT cache of the processes that tests start with {@link PackedClassPath}. It halves the CPU time of a start, and
 * costs about ten starts, so it is created in the background once a JVM has started several. All JVMs of a build share
 * it. Thread-safe.
 */
final class TestAotCache {
    private static final int STARTS_BEFORE_TRAINING = 6;

    private static final AtomicInteger STARTS = new AtomicInteger();

    /** In the build directory. Java ignores the cache of another class path. */
    private static final Path FILE = Path.of(System.getProperty("headgate.buildDirectory", "target"), "tests.aot")
            .toAbsolutePath();

    private TestAotCache() {}

    /** Returns the JVM options that use the cache; none until it exists. Each call counts as a start. */
    static List<String> options() {
        if (isCurrent()) {
            return List.of("-XX:AOTCache=" + FILE, "-Xlog:aot*=off");
        }
        if (STARTS.incrementAndGet() == STARTS_BEFORE_TRAINING
                && !Boolean.parseBoolean(System.getenv("HEADGATE_QUICK_TESTS"))) {
            Thread.ofPlatform().daemon().name("aot-training").start(TestAotCache::trainUnlessLocked);
        }
        return List.of();
    }

    private static boolean isCurrent() {
        long created = FILE.toFile().lastModified();
        return PackedClassPath.jars().stream().allMatch(jar -> jar.toFile().lastModified() < created);
    }

    private static void trainUnlessLocked() {
        try (var lock = FileChannel.open(sibling(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() != null && !isCurrent()) {
                train();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void train() throws IOException {
        Path created = sibling(".new");
        Path log = sibling(".log");
        var builder = new ProcessBuilder(QuickJava.uncached(
                        List.of("-XX:+UseSerialGC", "-XX:AOTCacheOutput=" + created), "train", "--seconds=1"))
                .redirectErrorStream(true)
                .redirectOutput(Redirect.to(log.toFile()));
        builder.environment()
                .put(
                        "CLASSPATH",
                        PackedClassPath.jars().stream()
                                .map(Path::toString)
                                .collect(Collectors.joining(File.pathSeparator)));
        Process training = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            training.descendants().forEach(ProcessHandle::destroyForcibly);
            training.destroyForcibly();
        }));
        if (training.onExit().join().exitValue() != 0) {
            throw new IOException("could not create the AOT cache, so processes start more slowly; see " + log);
        }
        Files.move(created, FILE, StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path sibling(String suffix) {
        return FILE.resolveSibling(FILE.getFileName() + suffix);
    }
}
