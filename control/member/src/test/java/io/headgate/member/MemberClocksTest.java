package io.headgate.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberClocksTest {
    @ParameterizedTest
    @CsvSource({
        "0 1 -30, 0", // All agree with this machine.
        "9000 0 0, 0", // One member is wrong.
        "9000 0, 0", // One is wrong, and one is silent.
        "9000 9001 9002, 9000", // This machine is wrong.
        "0 -9000 -9001, -9000", // This machine is a member, and wrong.
        "9000, 9000", // The only member has the time by which its node acts.
    })
    void aCommandTakesTheTimeOfMostMembers(String offsetSeconds, long expectedSeconds) {
        var offsets = Stream.of(offsetSeconds.split(" ", -1))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                .toList();

        assertThat(MemberClocks.correction(offsets)).hasSeconds(expectedSeconds);
    }
}
