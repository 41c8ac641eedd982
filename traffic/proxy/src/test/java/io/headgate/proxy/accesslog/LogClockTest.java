package io.headgate.proxy.accesslog;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.message.ByteSink;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;

final class LogClockTest {
    @Test
    void localTimesFollowTheZoneThroughTheYear() {
        var clock = new LogClock(ZoneId.of("America/St_Johns"));
        var utc = new ByteSink(8);

        clock.set(Instant.parse("2027-01-03T02:04:00.006Z").toEpochMilli());
        clock.putUtc(utc);
        assertThat(utc.asLatin1()).isEqualTo("2027-01-03T02:04:00.006Z");
        assertThat(clock.local()).asString(US_ASCII).isEqualTo("02/Jan/2027:22:34:00 -0330");
        assertThat(clock.iso()).asString(US_ASCII).isEqualTo("2027-01-02T22:34:00-03:30");
        assertThat(clock.syslog()).asString(US_ASCII).isEqualTo("Jan  2 22:34:00");

        clock.set(Instant.parse("2027-09-20T12:00:05Z").toEpochMilli());
        assertThat(clock.local()).asString(US_ASCII).isEqualTo("20/Sep/2027:09:30:05 -0230");
        assertThat(clock.syslog()).asString(US_ASCII).isEqualTo("Sep 20 09:30:05");
    }
}
