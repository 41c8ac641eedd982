package io.headgate.cache.model;

import io.netty.buffer.AbstractByteBuf;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the Netty buffers and file descriptors that have been opened since its creation, and are still open. */
final class ResourceLeaks implements AutoCloseable {
    private final ResourceLeakDetector.Level usualLevel = ResourceLeakDetector.getLevel();
    private final Path directory;
    private final Set<Object> earlierBuffers = buffers();
    private final Set<String> earlierDescriptors;

    /** @param directory its files count, beside sockets and memory files */
    ResourceLeaks(Path directory) throws IOException {
        this.directory = directory.toRealPath();
        earlierDescriptors = descriptors();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }

    /** Returns a description of each, which for a buffer includes the stack traces of its latest uses. */
    List<String> find() {
        return Stream.concat(
                        descriptors().stream().filter(each -> !earlierDescriptors.contains(each)),
                        buffers().stream().filter(each -> !earlierBuffers.contains(each)))
                .map(Object::toString)
                .toList();
    }

    /** Netty reports only buffers that the garbage collector has found. Its own set also has those still referenced. */
    private static Set<Object> buffers() {
        try {
            Field detector = AbstractByteBuf.class.getDeclaredField("leakDetector");
            Field tracked = ResourceLeakDetector.class.getDeclaredField("allLeaks");
            detector.setAccessible(true);
            tracked.setAccessible(true);
            return new HashSet<>((Set<?>) tracked.get(detector.get(null)));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Netty has changed how it tracks buffers", e);
        }
    }

    private Set<String> descriptors() {
        var open = new HashSet<String>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    String target = Files.readSymbolicLink(descriptor).toString();
                    if (target.startsWith("socket:")
                            || target.startsWith("/memfd:")
                            || target.startsWith(directory.toString())) {
                        open.add(descriptor + " " + target);
                    }
                } catch (NoSuchFileException _) {
                    // It has been closed.
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return open;
    }

    @Override
    public void close() {
        ResourceLeakDetector.setLevel(usualLevel);
    }
}
