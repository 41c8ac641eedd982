package io.headgate.server.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Counterparts;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiles the constants and struct offsets in Headgate's classes as assertions against Linux's C headers. */
@Tag("system-node")
final class LinuxAbiTest {
    private static final Path TABLE = Path.of("src/test/resources/io/headgate/server/platform/linux-abi.txt");

    @Test
    void everyListedFieldExists() throws Exception {
        assertThat(assertions()).anyMatch(line -> line.startsWith("_Static_assert("));
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @ValueSource(strings = {"gcc", "aarch64-linux-gnu-gcc"})
    void constantsAndLayoutsMatchTheHeaders(String compiler, @TempDir Path directory) throws Exception {
        Counterparts.require(compiler, "/usr/include/errno.h", "/usr/aarch64-linux-gnu/include/errno.h");
        Path source = Files.write(directory.resolve("abi.c"), assertions());

        Process gcc = new ProcessBuilder(compiler, "-fsyntax-only", source.toString())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(gcc.getInputStream().readAllBytes(), UTF_8)).isEmpty();
        assertThat(gcc.waitFor()).isZero();
    }

    private static List<String> assertions() throws Exception {
        List<String> source = new ArrayList<>();
        String owner = "";
        for (String line : Files.readAllLines(TABLE)) {
            if (line.startsWith("io.headgate.")) {
                owner = line;
            } else if (line.startsWith(" ")) {
                for (String entry : line.strip().split(" +", -1)) {
                    List<String> sides = List.of(entry.split("=", 2));
                    Field field = Class.forName(owner).getDeclaredField(sides.getFirst());
                    field.setAccessible(true);
                    source.add(
                            "_Static_assert((%s) == %s, \"%s\");".formatted(sides.getLast(), field.get(null), field));
                }
            } else {
                source.add(line);
            }
        }
        return source;
    }
}
