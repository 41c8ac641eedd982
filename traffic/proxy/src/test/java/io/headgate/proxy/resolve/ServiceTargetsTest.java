package io.headgate.proxy.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.wire.ServiceQuery.ServiceRecord;
import io.headgate.proxy.resolve.ServiceLookup.Result;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServiceTargetsTest {
    private static final Result FOUND = found(new ServiceRecord(0, 1, 80, "a"));

    private static Result found(ServiceRecord... records) {
        return new Result.Definite(List.of(records), Duration.ofSeconds(7));
    }

    @Test
    void prioritiesAreRankedAndATargetCountsOnce() {
        ServiceTargets state = ServiceTargets.UNKNOWN.after(found(
                new ServiceRecord(500, 1, 80, "c"),
                new ServiceRecord(20, 9, 80, "a"),
                new ServiceRecord(10, 2, 81, "a"),
                new ServiceRecord(10, 1, 80, "a"),
                new ServiceRecord(5, 1, 0, "b")));
        assertThat(state.targets())
                .containsExactly(
                        new ServiceTarget("a", 80, 1, 0),
                        new ServiceTarget("a", 81, 2, 0),
                        new ServiceTarget("c", 80, 1, 1));
        assertThat(state.pause()).hasSeconds(7);
    }

    @ParameterizedTest
    @CsvSource({"60, 40, 60, 40", "0, 0, 1, 1", "0, 5, 1, 1000", "65535, 32768, 1000, 500", "65535, 1, 1000, 1"})
    void weightsKeepTheirProportions(int first, int second, int scaledFirst, int scaledSecond) {
        Result records = found(new ServiceRecord(0, first, 80, "a"), new ServiceRecord(0, second, 80, "b"));
        assertThat(ServiceTargets.UNKNOWN.after(records).targets())
                .map(ServiceTarget::weight)
                .containsExactly(scaledFirst, scaledSecond);
    }

    @Test
    void targetsOutlastAnOutageAndOneDenial() {
        ServiceTargets state = ServiceTargets.UNKNOWN.after(FOUND);
        for (int i = 0; i < 100; i++) {
            state = state.after(new Result.Inconclusive("timeout"));
        }
        assertThat(state.problem()).isEqualTo("timeout");
        assertThat(state.pause()).isEqualTo(ResolvedAddresses.MAX_TTL);

        state = state.after(found());
        assertThat(state.targets()).hasSize(1);
        assertThat(state.pause()).isEqualTo(ResolvedAddresses.MIN_TTL);
        assertThat(state.after(found()).targets()).isEmpty();
        assertThat(state.after(FOUND).problem()).isNull();
    }

    @Test
    void theRootAsTargetRemovesAllAtOnce() {
        ServiceTargets state = ServiceTargets.UNKNOWN.after(FOUND).after(found(new ServiceRecord(0, 0, 80, "")));
        assertThat(state.targets()).isEmpty();
        assertThat(state.problem()).contains("not available");
    }

    @Test
    void theLimitKeepsThePreferredTargets() {
        Stream<ServiceRecord> records = IntStream.rangeClosed(0, ServiceTargets.MAX_TARGETS)
                .mapToObj(i -> new ServiceRecord(i == 0 ? 2 : 1, 1, i + 1, "a"));
        ServiceTargets state = ServiceTargets.UNKNOWN.after(found(records.toArray(ServiceRecord[]::new)));
        assertThat(state.targets()).hasSize(ServiceTargets.MAX_TARGETS).allMatch(target -> target.rank() == 0);
        assertThat(state.problem()).contains("1001 targets");
    }
}
