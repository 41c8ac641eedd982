package io.headgate.server.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.process.ShutdownWatchdog;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.Await;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ShutdownWatchdogTest {
    @Test
    void whoDoesNotEndInTimeIsEndedByForceAndSaysWhereItWaited() throws InterruptedException {
        var events = new EventLog(InstantSource.system());
        var end = new CountDownLatch(1);
        try (var _ = new ShutdownWatchdog(Duration.ofMillis(1), Thread.currentThread(), events, end::countDown)) {
            assertThat(end.await(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
        assertThat(events.since(0))
                .extracting(NodeEvent::message)
                .singleElement()
                .asString()
                .contains("forcing exit")
                .contains("ShutdownWatchdogTest");
    }
}
