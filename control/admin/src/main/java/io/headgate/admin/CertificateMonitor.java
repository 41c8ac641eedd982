package io.headgate.admin;

import static java.util.Map.entry;

import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the expiry times of a process's certificates and logs warning events before they expire. Thread-safe; it reads
 * the files on its own thread.
 */
public final class CertificateMonitor implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofHours(1);

    private static final Duration MAX_MACHINE_PERIOD = Duration.ofMinutes(1);

    private final EventLog events;
    private final InstantSource clock;
    private final SupervisedTask task;

    /** Of the configuration in force. */
    private volatile List<CertificateExpiry> served = List.of();

    /** Reads those that no configuration names. */
    private volatile Supplier<List<CertificateExpiry>> files = List::of;

    /** What that gave last. Written by this thread. */
    private volatile List<CertificateExpiry> read = List.of();

    /** Written by this thread. */
    private volatile @Nullable CertificateExpiry mostUrgent;

    /** The problems of chains that have had their event. Confined to this thread. */
    private Set<String> reportedProblems = Set.of();

    /** The first check follows {@link #serve} or {@link #read}. */
    public CertificateMonitor(EventLog events, InstantSource clock, TaskSupervisor tasks) {
        this.events = events;
        this.clock = clock;
        var reminders = new CertificateReminders();
        // Not a virtual one: it would be the first of a process, which takes a start a while.
        task = tasks.platformTask("certificate-expiry", () -> {
            look(reminders);
            return untilNextLook();
        });
    }

    /** Another configuration is in force. */
    public void serve(List<CertificateExpiry> ends) {
        served = ends;
        task.wake();
    }

    /** Has others looked at, too, as their files are at the time. */
    public void read(Supplier<List<CertificateExpiry>> others) {
        files = others;
        task.wake();
    }

    /** All that are known, the one that ends first in front. */
    public List<CertificateExpiry> ends() {
        List<CertificateExpiry> all = new ArrayList<>(served);
        all.addAll(read);
        return CertificateExpiry.distinct(all);
    }

    /** Returns the overdue file that expires first, or else the next that is due. Omits an enrolled machine's. */
    public @Nullable CertificateExpiry mostUrgent() {
        return mostUrgent;
    }

    /** A CRL may be valid for less than the period, and a machine's certificate is replaced without notice. */
    private Duration untilNextLook() {
        Instant now = clock.instant();
        Instant next = ends().stream()
                .flatMap(each -> each.machine() == null
                        ? Stream.of(each.due(), each.end())
                        : Stream.of(now.plus(machinePeriod(each))))
                .filter(time -> time.isAfter(now) && time.isBefore(now.plus(PERIOD)))
                .min(Comparator.naturalOrder())
                .orElse(now.plus(PERIOD));
        return Duration.between(now, next).plusSeconds(1);
    }

    /** Returns a period in which a timely renewal is noticed before the former certificate is due. */
    private static Duration machinePeriod(CertificateExpiry machine) {
        return Collections.min(List.of(
                MAX_MACHINE_PERIOD,
                Duration.between(machine.due(), machine.end())
                        .abs()
                        .dividedBy(30)
                        .plusMillis(1)));
    }

    private void look(CertificateReminders reminders) {
        read = files.get();
        Instant now = clock.instant();
        List<CertificateExpiry> ends = ends();
        mostUrgent = ends.stream()
                .filter(end -> end.machine() == null)
                .min(Comparator.comparing((CertificateExpiry end) -> !end.isDue(now))
                        .thenComparing(end -> end.isDue(now) ? end.end() : end.due()))
                .orElse(null);
        reminders.step(ends, now).forEach(end -> tell(end, end.words(now)));
        Set<String> current = new HashSet<>();
        for (CertificateExpiry end : ends) {
            String problem = end.problem(now);
            if (problem != null) {
                String message = end.describe(problem);
                current.add(message);
                if (!reportedProblems.contains(message)) {
                    tell(end, message);
                }
            }
        }
        reportedProblems = current;
    }

    private void tell(CertificateExpiry end, String message) {
        events.publish(
                NodeEvent.Kind.CERTIFICATE,
                message,
                EventLog.fields(
                        entry("file", end.file()),
                        entry("use", end.use()),
                        entry("end", end.end().toString())));
    }

    @Override
    public void close() {
        task.close(Duration.ZERO);
    }
}
