package io.headgate.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.CpuTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class TimeSlicesTest {
    private static final List<String> SUBJECTS = List.of("a", "b", "c");

    private final List<String> taken = new ArrayList<>();
    private final Map<String, Long> loadedNanos = new HashMap<>();
    private final List<String> closed = new ArrayList<>();

    private TimeSlices.Taker open(String subject) throws IOException {
        if (subject.isEmpty()) {
            throw new IOException("refused");
        }
        return new TimeSlices.Taker() {
            @Override
            public void takeTurn(long nanos) {
                taken.add(subject);
                loadedNanos.merge(subject, nanos, Long::sum);
            }

            @Override
            public RoundMeasurement measurement() {
                return new RoundMeasurement(
                        "row", subject, 1, new LoadResult(1, 0, 1, 1, 1), CpuTime.NONE, 0, List.of());
            }

            @Override
            public void close() {
                closed.add(subject);
            }
        };
    }

    @Test
    void allHaveATurnBeforeAnyHasAnotherInAnOrderThatChanges() throws Exception {
        var measurements = TimeSlices.shortOnes(3).measure(SUBJECTS, this::open, /* seed= */ 1);

        var orders = new HashSet<List<String>>();
        for (int from = 0; from < taken.size(); from += SUBJECTS.size()) {
            orders.add(taken.subList(from, from + SUBJECTS.size()));
        }
        assertThat(orders).hasSizeGreaterThan(1).allMatch(order -> order.containsAll(SUBJECTS));
        assertThat(loadedNanos.values()).containsOnly(TimeUnit.SECONDS.toNanos(3));
        assertThat(measurements).map(RoundMeasurement::subject).isEqualTo(SUBJECTS);
        assertThat(closed).isEqualTo(SUBJECTS);
    }

    @Test
    void aRoundInOnePieceIsAsLong() throws Exception {
        TimeSlices.one(3).measure(SUBJECTS, this::open, /* seed= */ 1);

        assertThat(taken).isEqualTo(SUBJECTS);
        assertThat(loadedNanos.values()).containsOnly(TimeUnit.SECONDS.toNanos(3));
    }

    @Test
    void thoseThatWereOpenedAreClosedWhenAnotherCannotBe() {
        assertThatThrownBy(() -> TimeSlices.one(1).measure(List.of("a", ""), this::open, /* seed= */ 1))
                .hasMessage("refused");

        assertThat(taken).isEmpty();
        assertThat(closed).containsExactly("a");
    }
}
