package io.headgate.process;

import io.headgate.base.ErrorText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.logging.Formatter;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import org.slf4j.event.Level;

/**
 * Formats what gRPC, pgJDBC and the JDK log through {@code java.util.logging} like the lines of the {@link LibraryLog}:
 * only warnings and errors, and a stack trace only for a bug. Stateless.
 */
public final class JdkLogFormat extends Formatter {
    /** Configures {@code java.util.logging}, which instantiates this class on its first use. */
    public static final class Setup {
        /** A gRPC channel warns of each failed lookup with a stack trace. The call fails too, and is reported. */
        private static final String PROPERTIES = """
                .level=WARNING
                handlers=java.util.logging.ConsoleHandler
                java.util.logging.ConsoleHandler.formatter=io.headgate.process.JdkLogFormat
                io.grpc.internal.ManagedChannelImpl.level=SEVERE
                """;

        /** For the log manager. */
        public Setup() throws IOException {
            LogManager.getLogManager()
                    .readConfiguration(new ByteArrayInputStream(PROPERTIES.getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** For the log manager. */
    public JdkLogFormat() {}

    /** Selects this format without starting the log manager, unless the user has configured logging. */
    public static void install() {
        if (System.getProperty("java.util.logging.config.file") == null) {
            System.getProperties().putIfAbsent("java.util.logging.config.class", Setup.class.getName());
        }
    }

    @Override
    public String format(LogRecord record) {
        String logger = String.valueOf(record.getLoggerName());
        String message = logger.substring(logger.lastIndexOf('.') + 1) + ": " + formatMessage(record);
        Throwable thrown = record.getThrown();
        String trace = thrown != null && ErrorText.isBug(thrown) ? LibraryLogger.trace(thrown) : null;
        if (thrown != null && trace == null) {
            message += ": " + ErrorText.of(thrown);
        }
        boolean isError = record.getLevel().intValue() >= java.util.logging.Level.SEVERE.intValue();
        return LibraryLogger.line(isError ? Level.ERROR : Level.WARN, message, trace) + "\n";
    }
}
