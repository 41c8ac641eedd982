package io.headgate.server.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SiteFaultScheduleTest {
    @Test
    void everyTenMinuteRunHasEveryKindAndCanBeRepeatedFromItsSeedOrItsText() {
        for (long seed = 0; seed < 100; seed++) {
            List<SiteFault> faults = SiteFaultSchedule.generate(seed, 10, /* hasAgents= */ true);

            assertThat(faults).extracting(SiteFault::kind).contains(SiteFault.Kind.values());
            assertThat(faults)
                    .isEqualTo(SiteFaultSchedule.generate(seed, 10, /* hasAgents= */ true))
                    .isNotEqualTo(SiteFaultSchedule.generate(seed + 1, 10, /* hasAgents= */ true))
                    .isEqualTo(SiteFaultSchedule.parse(
                            faults.stream().map(SiteFault::toString).toList()));
        }
    }

    @Test
    void schedulesHaveClocksThatAreAheadAndBehindAndRestoreEverySite() {
        List<String> faults = LongStream.range(0, 100)
                .mapToObj(seed -> SiteFaultSchedule.generate(seed, 10, /* hasAgents= */ true))
                .flatMap(List::stream)
                .map(fault -> fault.toString().replaceFirst("@.*", ""))
                .toList();

        assertThat(faults)
                .contains("clock:east:+10", "clock:west:-10", "restore:east", "restore:west", "restore:witness");
    }

    @Test
    void aCloneSparesEveryWriterAndAWrongClockOrARestoreTheOtherSite() {
        assertThat(SiteFault.parse("clone:east").spares("east")).isTrue();
        for (String fault : List.of("clock:east:-3@5", "restore:east")) {
            assertThat(SiteFault.parse(fault).spares("east")).isFalse();
            assertThat(SiteFault.parse(fault).spares("west")).isTrue();
        }
    }

    @Test
    void anImpossibleFaultIsRejected() {
        for (String fault : List.of(
                "cut",
                "cut:north",
                "cut:east@",
                "link:east:east",
                "disaster:east",
                "failback",
                "clock:east",
                "clock:east:10",
                "clock:east:+0",
                "clock:east:west",
                "clock:+1:east",
                "clone",
                "restore:office")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> SiteFaultSchedule.parse(List.of(fault)))
                    .withMessageContaining(fault);
        }
    }
}
