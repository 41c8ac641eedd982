package io.headgate.proxy.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.FileDescriptor;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class SplicePipeTest {
    @BeforeAll
    static void loadTheNativeLibrary() {
        Epoll.ensureAvailability();
    }

    /** Whoever gets none copies. */
    @Test
    void thereAreNoMoreThanAllowedAndAnEmptyOneIsUsedAgain() {
        try (SplicePipe.Pool pool = new SplicePipe.Pool(2)) {
            SplicePipe first = Objects.requireNonNull(pool.take());
            SplicePipe second = Objects.requireNonNull(pool.take());
            assertThat(pool.take()).isNull();
            first.release();
            assertThat(pool.take()).isSameAs(first);
            assertThat(pool.take()).isNull();
            first.release();
            second.release();
        }
    }

    @Test
    void noneStaysOpen() throws IOException {
        long before = openPipes();
        try (SplicePipe.Pool pool = new SplicePipe.Pool(50)) {
            List<SplicePipe> all =
                    Stream.generate(pool::take).takeWhile(Objects::nonNull).toList();
            assertThat(all).hasSize(50);
            assertThat(openPipes()).isGreaterThanOrEqualTo(before + 100);
            all.forEach(SplicePipe::release);
        }
        // The virtual machine may open one of its own meanwhile.
        assertThat(openPipes()).isLessThan(before + 10);
    }

    @Test
    void idlePipesAreClosedAfterAnIntervalWithoutUse() {
        try (SplicePipe.Pool pool = new SplicePipe.Pool(1)) {
            SplicePipe pipe = Objects.requireNonNull(pool.take());
            pipe.release();
            pool.trim();
            assertThat(pool.take()).isSameAs(pipe);
            pipe.release();
            pool.trim();
            pool.trim();

            SplicePipe next = Objects.requireNonNull(pool.take());
            assertThat(next).isNotSameAs(pipe);
            next.release();
        }
    }

    private static long openPipes() throws IOException {
        long pipes = 0;
        for (String descriptor : Objects.requireNonNull(new File("/proc/self/fd").list())) {
            try {
                Path target = Files.readSymbolicLink(Path.of("/proc/self/fd", descriptor));
                pipes += target.toString().startsWith("pipe:") ? 1 : 0;
            } catch (NoSuchFileException _) {
                // Closed since the list was made, such as the list's own.
            }
        }
        return pipes;
    }

    /** One that still holds what its connection never took is closed, and another takes its place. */
    @Test
    void oneThatHoldsSomethingIsNotUsedAgain() throws IOException {
        FileDescriptor[] source = FileDescriptor.pipe();
        try (SplicePipe.Pool pool = new SplicePipe.Pool(1)) {
            SplicePipe pipe = Objects.requireNonNull(pool.take());
            assertThat(pipe.fill(source[0])).isZero();
            source[1].write(ByteBuffer.allocateDirect(100), 0, 100);
            assertThat(pipe.fill(source[0])).isEqualTo(100);
            assertThat(pipe.isEmpty()).isFalse();
            pipe.release();
            SplicePipe next = Objects.requireNonNull(pool.take());
            assertThat(next).isNotSameAs(pipe);
            assertThat(next.isEmpty()).isTrue();
            next.release();
        } finally {
            source[0].close();
            source[1].close();
        }
    }
}
