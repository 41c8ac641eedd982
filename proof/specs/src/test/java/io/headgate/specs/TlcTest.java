package io.headgate.specs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the handling of the TLC process, on a module that counts forever. */
@Tag("slow")
class TlcTest {
    private static final String COUNTER = """
            ---- MODULE Counter ----
            EXTENDS Naturals
            VARIABLE x
            Init == x = 0
            Next == x' = x + 1
            ====
            """;

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path folder;

    @Test
    @Tag("exhaustive")
    void aSearchWithoutEndIsEnded() throws Exception {
        var result = new Tlc(folder, 1, Duration.ofSeconds(2)).run(counter("INIT Init NEXT Next"), _ -> {});

        assertThat(result.outcome()).isEqualTo(new Outcome.Undecided("no verdict after PT2S"));
    }

    @Test
    @Tag("exhaustive")
    void noMoreSearchAtOnceThanThereAreCores() throws Exception {
        int cores = Runtime.getRuntime().availableProcessors();
        var model = counter("INIT Init NEXT Next INVARIANT Init");
        var most = new AtomicLong();
        Callable<Result> search = () -> new Tlc(folder, 1, Duration.ofMinutes(1))
                .run(
                        model,
                        _ -> most.accumulateAndGet(
                                ProcessHandle.current().children().count(), Math::max));

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var result : threads.invokeAll(Collections.nCopies(cores + 2, search))) {
                assertThat(result.get().outcome()).isInstanceOf(Outcome.Refuted.class);
            }
        }

        assertThat(most.get()).isBetween(1L, (long) cores);
    }

    @Test
    @Tag("exhaustive")
    void aMistakeInTheConfigurationIsTold() throws Exception {
        var result = new Tlc(folder, 1, Duration.ofMinutes(1)).run(counter("INIT Start NEXT Next"), _ -> {});

        assertThat(result.outcome())
                .isInstanceOfSatisfying(
                        Outcome.Undecided.class,
                        undecided -> assertThat(undecided.reason()).contains("Start"));
    }

    @Test
    void nothingIsWrittenBesideTheModel() throws Exception {
        var model = counter("INIT Init NEXT Next INVARIANT Init");

        var result = new Tlc(folder, 1, Duration.ofMinutes(1)).run(model, _ -> {});

        assertThat(result.outcome()).isInstanceOf(Outcome.Refuted.class);
        try (var files = Files.list(folder)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder("Counter.tla", "small.cfg");
        }
    }

    private Model counter(String configuration) throws IOException {
        Files.writeString(folder.resolve("Counter.tla"), COUNTER);
        Files.writeString(folder.resolve("small.cfg"), configuration);
        return new Model("Counter", "small", folder);
    }
}
