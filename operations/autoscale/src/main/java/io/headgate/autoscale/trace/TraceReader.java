package io.headgate.autoscale.trace;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads load traces. Immutable. */
public final class TraceReader {
    /** In a backtest, each service has about 50 KB of state and a row in the report. */
    public static final int MOST_SERVICES = 20_000;

    /** Detects everything from the file. */
    public static final TraceReader DEFAULT = new TraceReader(null);

    private final @Nullable Character decimal;

    /** @param decimal the decimal separator; null to detect it */
    public TraceReader(@Nullable Character decimal) {
        this.decimal = decimal;
    }

    /**
     * Passes the load of each service of a trace to a sink of its own.
     *
     * @param sinks creates the sink of a service. It must have no other effect: if the rows turn out to be unordered,
     *     the sinks are discarded and the file is read again with new ones.
     * @return the sinks, which have received all their minutes
     * @throws TraceException if the file is invalid or ambiguous
     */
    public <T extends MinuteSink> List<T> read(Path trace, Function<TraceService, T> sinks) throws IOException {
        TraceFormat format = TraceFormat.of(trace, decimal);
        var created = new ArrayList<T>();
        var resamplers = new ArrayList<TraceResampler>();
        CsvSamples.read(trace, format, name -> {
            if (created.size() == MOST_SERVICES) {
                throw new IllegalArgumentException(
                        trace + ": more than " + MOST_SERVICES + " services. Split the trace.");
            }
            created.add(sinks.apply(new TraceService(created.size(), name, format.everyMinutes(), "")));
            resamplers.add(new TraceResampler(format.everyMinutes(), created.getLast()));
            return resamplers.getLast();
        });
        resamplers.forEach(TraceResampler::end);
        return created;
    }
}
