package io.headgate.bench.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.bench.RecordedOutput;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.BenchFailure;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class WrkLoadTest {

    @Test
    void aCleanRunHasItsCountRateAndPercentilesInMicroseconds() throws IOException {
        // wrk pads a unit of one letter with a blank.
        assertThat(WrkLoad.parse(RecordedOutput.text("wrk.txt")))
                .isEqualTo(new LoadResult(35_375, 0, 17_150.34, 2_920, 1_200_000));
    }

    @Test
    void everyKindOfErrorCounts() throws IOException {
        assertThat(WrkLoad.parse(RecordedOutput.text("wrk-errors.txt")))
                .isEqualTo(new LoadResult(35_375, 54_321, 17_150.34, 724, 1_980));
    }

    @Test
    void outputWithoutASummaryIsAFailureThatShowsIt() {
        assertThatExceptionOfType(BenchFailure.class)
                .isThrownBy(() -> WrkLoad.parse("unable to connect to 127.0.0.1:1"))
                .withMessageContaining("unable to connect to 127.0.0.1:1");
    }
}
