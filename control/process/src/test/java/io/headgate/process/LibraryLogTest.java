package io.headgate.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LibraryLogTest {
    private final EventLog events = new EventLog(InstantSource.system());

    @AfterEach
    void toTheStandardErrorAgain() {
        LibraryLog.tellTo(null);
    }

    @Test
    void whatALibraryWarnsOfIsAnEventOfTheNode() {
        Logger logger = LoggerFactory.getLogger("org.example.Pool");
        LibraryLog.tellTo(events);
        logger.info("has {} connections", 3);
        logger.warn("{} of {} connections are gone", 2, 3, new NullPointerException("pool"));
        assertThat(events.since(0)).singleElement().satisfies(event -> {
            assertThat(event.kind()).isEqualTo(NodeEvent.Kind.PROBLEM);
            assertThat(event.message()).isEqualTo("Pool: 2 of 3 connections are gone");
            assertThat(event.fields())
                    .containsEntry("level", "WARN")
                    .containsEntry("logger", "org.example.Pool")
                    .extractingByKey(EventFormat.TRACE)
                    .asString()
                    .startsWith("java.lang.NullPointerException: pool");
        });
    }

    @Test
    void whatNoNodeTakesIsALineOnTheStandardErrorWithoutWhatMovesItsCursor() {
        PrintStream before = System.err;
        var said = new ByteArrayOutputStream();
        System.setErr(new PrintStream(said, /* autoFlush= */ true, StandardCharsets.UTF_8));
        try {
            LoggerFactory.getLogger("org.example.Pool").error("refused \u001b[2J", new IOException("reset by peer"));
        } finally {
            System.setErr(before);
        }
        assertThat(said.toString(StandardCharsets.UTF_8).lines())
                .first()
                .asString()
                .matches("[-0-9T:.]+Z ERROR Pool: refused .*")
                .doesNotContain("\u001b");
        assertThat(said.toString(StandardCharsets.UTF_8))
                .endsWith(": reset by peer\n")
                .doesNotContain("Exception");
    }

    @Test
    void nobodyIsToldThatThereIsNoNetworkCard() {
        LibraryLog.tellTo(events);
        LoggerFactory.getLogger("io.netty.util.internal.MacAddressUtil").warn("no usable hardware address");
        assertThat(events.since(0)).isEmpty();
    }

    @Test
    void theSupervisorLogsAnIoFailureOnlyOfLoggedWork() {
        var tasks = new TaskSupervisor();
        TaskSupervisor.Work failing = () -> {
            throw new IOException("disk full");
        };
        LibraryLog.tellTo(events);
        assertThat(tasks.attempt("quiet", failing)).isFalse();
        assertThat(tasks.attempt("copy", TaskSupervisor.logged("cannot write /data", failing)))
                .isFalse();
        assertThat(events.since(0))
                .extracting(NodeEvent::message)
                .containsExactly("TaskSupervisor: task copy failed and continues: cannot write /data: disk full");
    }
}
