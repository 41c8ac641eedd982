package io.headgate.process;

import io.headgate.base.ErrorText;
import io.headgate.telemetry.DisplayText;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** An SLF4J logger that formats messages for the {@link LibraryLog}. Thread-safe. */
final class LibraryLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1L;

    /** It looks for a network card to tell connections apart in logs, and warns when it draws a number instead. */
    private static final String NETWORK_CARDS = "io.netty.util.internal.MacAddressUtil";

    /** The Kafka client logs every failed connection. A failure that matters reaches its caller, which reports it. */
    private static final String KAFKA = "org.apache.kafka.";

    LibraryLogger(String name) {
        this.name = name;
    }

    @Override
    public boolean isTraceEnabled() {
        return false;
    }

    @Override
    public boolean isDebugEnabled() {
        return false;
    }

    @Override
    public boolean isInfoEnabled() {
        return false;
    }

    @Override
    public boolean isWarnEnabled() {
        return isErrorEnabled() && !name.equals(NETWORK_CARDS);
    }

    @Override
    public boolean isErrorEnabled() {
        return !name.startsWith(KAFKA);
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        String message = name.substring(name.lastIndexOf('.') + 1) + ": "
                + MessageFormatter.basicArrayFormat(pattern, arguments);
        String trace = thrown != null && ErrorText.isBug(thrown) ? trace(thrown) : null;
        if (thrown != null && trace == null) {
            message += ": " + ErrorText.of(thrown);
        }
        EventLog events = LibraryLog.events();
        if (events == null) {
            System.err.println(line(level, message, trace));
            return;
        }
        SequencedMap<String, Object> fields = new LinkedHashMap<>();
        fields.put("level", level.toString());
        fields.put("logger", name);
        if (trace != null) {
            fields.put(EventFormat.TRACE, trace);
        }
        events.publish(NodeEvent.Kind.PROBLEM, message, fields);
    }

    /** Formats a log line. The message is sanitized because it may quote input from an untrusted client. */
    static String line(Level level, String message, @Nullable String trace) {
        return String.format(
                "%s %-5s %s%s",
                Instant.now().truncatedTo(ChronoUnit.MILLIS),
                level,
                DisplayText.text(message),
                trace == null ? "" : EventFormat.below(trace));
    }

    static String trace(Throwable thrown) {
        var trace = new StringWriter();
        thrown.printStackTrace(new PrintWriter(trace, /* autoFlush= */ true));
        return trace.toString();
    }
}
