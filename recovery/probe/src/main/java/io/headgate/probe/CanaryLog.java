package io.headgate.probe;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The parsed contents of a canary's log file: its probes and audits. Immutable.
 *
 * @param service its name
 * @param startedAt the wall time of the log's beginning, from which the probes count
 * @param intervalMillis from one probe of a client to its next
 * @param probes in the order in which they began
 * @param audits what was looked for later, in that order
 */
public record CanaryLog(
        String service, Instant startedAt, long intervalMillis, List<ProbeResult> probes, List<Audited> audits) {
    /**
     * A write that was acknowledged was looked for.
     *
     * @param atMillis when, as in {@link ProbeResult}
     * @param isThere whether it was found
     */
    public record Audited(String id, long atMillis, boolean isThere) {}

    public CanaryLog {
        probes = probes.stream()
                .sorted(Comparator.comparingLong(ProbeResult::atMillis))
                .toList();
        audits = List.copyOf(audits);
    }

    /**
     * Reads a log, which may be written meanwhile: a last line without an end is left out, and so are lines of a kind
     * that is not known here.
     *
     * @throws IOException if it cannot be read, or is none; it names the line
     */
    public static CanaryLog read(Path file) throws IOException {
        return read(file, Instant.MIN);
    }

    /** The same without what was earlier, which costs next to nothing: a log may have years. */
    public static CanaryLog read(Path file, Instant since) throws IOException {
        List<ProbeResult> probes = new ArrayList<>();
        List<Audited> audits = new ArrayList<>();
        var reading = new Reading(file, since, probes::add, audits::add);
        reading.take();
        return new CanaryLog(reading.service, reading.startedAt(), reading.intervalMillis, probes, audits);
    }

    /** The last part of a log, up to its newest line. */
    public static CanaryLog last(Path file, Duration lasting) throws IOException {
        var reading = new Reading(file, Instant.MAX, _ -> {}, _ -> {});
        reading.take();
        return read(file, reading.startedAt().plusMillis(reading.newestMillis).minus(lasting));
    }

    /** The newest writes that were acknowledged, the oldest of them first. */
    static Collection<String> acknowledged(Path file, int most) throws IOException {
        Deque<String> ids = new ArrayDeque<>();
        new Reading(
                        file,
                        Instant.MIN,
                        probe -> {
                            if (probe.write().passed()) {
                                ids.addLast(probe.id());
                            }
                            if (ids.size() > most) {
                                ids.removeFirst();
                            }
                        },
                        _ -> {})
                .take();
        return ids;
    }

    /** Confined to one thread. */
    private static final class Reading {
        private final Path file;
        private final Instant since;
        private final Consumer<ProbeResult> probes;
        private final Consumer<Audited> audits;
        private int number;
        private long newestMillis;
        private String service = "";
        private @Nullable Instant startedAt;
        private long intervalMillis;
        /** How much later than the log the process began whose lines these are. */
        private long laterMillis;

        Reading(Path file, Instant since, Consumer<ProbeResult> probes, Consumer<Audited> audits) {
            this.file = file;
            this.since = since;
            this.probes = probes;
            this.audits = audits;
        }

        void take() throws IOException {
            try (BufferedReader lines = Files.newBufferedReader(file)) {
                String line = lines.readLine();
                while (line != null) {
                    String next = lines.readLine();
                    take(line, /* isLast= */ next == null);
                    line = next;
                }
            }
        }

        /** Whether a line is from before the time that is asked for; it is not parsed for that. */
        private boolean isEarlier(String text) {
            long millis = CanaryLogWriter.millis(text);
            if (startedAt == null || millis < 0) {
                return false;
            }
            newestMillis = Math.max(newestMillis, millis + laterMillis);
            return startedAt.plusMillis(millis + laterMillis).isBefore(since);
        }

        private void take(String text, boolean isLast) throws IOException {
            number++;
            if (isEarlier(text)) {
                return;
            }
            JsonNode line;
            try {
                line = JsonPointers.JSON.readTree(text);
            } catch (JacksonException e) {
                if (isLast) {
                    return;
                }
                throw none(e.getOriginalMessage());
            }
            if (line.has("version")) {
                begin(line);
            } else if (startedAt == null) {
                throw none("the first line has no version");
            }
            ProbeResult probe = CanaryLogWriter.probe(line, laterMillis);
            if (probe != null) {
                probes.accept(probe);
            }
            Audited audited = CanaryLogWriter.audited(line, laterMillis);
            if (audited != null) {
                audits.accept(audited);
            }
        }

        private void begin(JsonNode line) throws IOException {
            if (line.path("version").asInt(0) != CanaryLogWriter.VERSION) {
                throw none("version " + line.path("version"));
            }
            try {
                Instant began = Instant.parse(line.path("startedAt").asString(""));
                service = line.path("service").asString("");
                intervalMillis = Math.max(1, line.path("intervalMillis").asLong(1));
                startedAt = startedAt == null ? began : startedAt;
                laterMillis = Duration.between(startedAt, began).toMillis();
            } catch (DateTimeException e) {
                throw none(String.valueOf(e.getMessage()));
            }
        }

        private IOException none(String why) {
            return new IOException(file + ":" + number + ": " + why + " (expected: a canary log of version "
                    + CanaryLogWriter.VERSION + ")");
        }

        Instant startedAt() throws IOException {
            Instant began = startedAt;
            if (began == null) {
                throw none("the file is empty");
            }
            return began;
        }
    }

    /**
     * The same without the probes that began earlier or later. Audits stay: they are about writes, not about a time.
     */
    public CanaryLog between(Instant since, Instant until) {
        return new CanaryLog(
                service,
                startedAt,
                intervalMillis,
                probes.stream()
                        .filter(probe -> !at(probe.atMillis()).isBefore(since)
                                && !at(probe.atMillis()).isAfter(until))
                        .toList(),
                audits);
    }

    /** The wall time of a moment in the log. */
    public Instant at(long millis) {
        return startedAt.plusMillis(millis);
    }

    /**
     * Returns this log for a service whose traffic follows the writer. A node forwards such requests to the other
     * site, so the time of the fence shows which site served them, and the address does not. A site header still wins.
     */
    public CanaryLog followingWriter(FailoverFacts move) {
        Instant fenced = move.ends().get(FailoverPhase.FENCE);
        if (fenced == null) {
            return this;
        }
        List<ProbeResult> attributed = probes.stream()
                .map(probe -> probe.site().isEmpty()
                        ? new ProbeResult(
                                probe.client(),
                                probe.id(),
                                probe.atMillis(),
                                probe.address(),
                                probe.ttlMillis(),
                                at(probe.atMillis()).isBefore(fenced) ? move.from() : move.to(),
                                probe.write(),
                                probe.read())
                        : probe)
                .toList();
        return new CanaryLog(service, startedAt, intervalMillis, attributed, audits);
    }
}
