package io.headgate.process;

import io.headgate.telemetry.EventLog;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * The SLF4J provider that receives warnings and errors from libraries and from modules without events. It writes them
 * to standard error or, in a running node, to the event log, whose own thread formats and writes them so that logging
 * never blocks.
 *
 * <p>It is no logging library because each of them looks for its configuration in every jar first, for a tenth of each
 * start. The launchers name this class to SLF4J, which would look through the jars for it, too.
 */
public final class LibraryLog implements SLF4JServiceProvider {
    /** The version of SLF4J that this is written for. */
    private static final String API_VERSION = "2.0.99";

    /** Null to log to standard error. Written by the thread that runs the node, read by any thread. */
    private static volatile @Nullable EventLog events;

    private final Map<String, LibraryLogger> loggers = new ConcurrentHashMap<>();
    private final IMarkerFactory markers = new BasicMarkerFactory();
    private final MDCAdapter context = new NOPMDCAdapter();

    /** For SLF4J, which finds it as a service. */
    public LibraryLog() {}

    /** Where messages go from now on; null: the standard error. */
    public static void tellTo(@Nullable EventLog log) {
        events = log;
    }

    static @Nullable EventLog events() {
        return events;
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> loggers.computeIfAbsent(name, LibraryLogger::new);
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return context;
    }

    @Override
    public String getRequestedApiVersion() {
        return API_VERSION;
    }

    @Override
    public void initialize() {}
}
