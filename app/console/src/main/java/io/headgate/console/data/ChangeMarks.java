package io.headgate.console.data;

import io.headgate.console.data.ChangeMark.Kind;
import io.headgate.rollout.state.RolloutView;
import io.headgate.systables.ConfigChangeLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the configuration changes, drains and rollouts from this node's tables and from the store. Stateless. */
final class ChangeMarks {
    static final Set<String> TABLES = Set.of(ConfigChangeLog.TABLE, "events");

    private static final int MAX_NAMES = 4;

    private ChangeMarks() {}

    /**
     * Returns the marks, newest first.
     *
     * @param own this node's {@link #TABLES}
     * @param revisions those in the store; none if the configuration is a file, or the store is unavailable
     * @param rollout the latest one, whose author is known
     * @param file the name of the configuration file; null if the configuration is shared
     */
    static List<ChangeMark> of(
            Map<String, List<DataRow>> own,
            List<ConfigHistory.Entry> revisions,
            @Nullable RolloutView rollout,
            @Nullable String file) {
        Map<Long, ConfigHistory.Entry> stored = new HashMap<>();
        revisions.forEach(revision -> stored.put(revision.number(), revision));
        List<ChangeMark> marks = new ArrayList<>();
        long previous = -1;
        for (DataRow change : own.getOrDefault(ConfigChangeLog.TABLE, List.of())) {
            ConfigHistory.Entry revision = stored.remove(change.count("revision"));
            List<String> drains = change.texts("drains");
            if (revision != null && revision.time() != null) {
                marks.add(ofRevision(revision, revision.time(), drains));
            } else if (file != null
                    || !drains.isEmpty()
                    || (revisions.isEmpty() && change.count("revision") != previous)) {
                marks.add(ofReload(change, drains, file));
            }
            previous = change.count("revision");
        }
        for (ConfigHistory.Entry revision : stored.values()) {
            if (revision.time() != null) {
                marks.add(ofRevision(revision, revision.time(), List.of()));
            }
        }
        addRollouts(own.getOrDefault("events", List.of()), rollout, marks);
        marks.sort(Comparator.comparing(ChangeMark::time).reversed());
        return marks;
    }

    private static ChangeMark ofRevision(ConfigHistory.Entry revision, Instant time, List<String> drains) {
        String what = few(drains.isEmpty() ? revision.objects() : drains);
        return new ChangeMark(
                time,
                drains.isEmpty() ? Kind.CONFIGURATION : Kind.DRAIN,
                "Revision " + revision.number() + ": " + what,
                revision.message(),
                revision.author(),
                Href.to("revision").with("number", revision.number()),
                revision.objects());
    }

    private static ChangeMark ofReload(DataRow change, List<String> drains, @Nullable String file) {
        String objects = few(change.texts("objects"));
        String what = drains.isEmpty() ? objects : few(drains);
        String detail = "";
        if (!drains.isEmpty()) {
            detail = objects;
        } else if (change.has("objects") && objects.isEmpty()) {
            detail = "No object in the file differs. A file that it names may have changed.";
        }
        return new ChangeMark(
                time(change),
                drains.isEmpty() ? Kind.CONFIGURATION : Kind.DRAIN,
                "Revision " + change.count("revision") + (what.isEmpty() ? "" : ": " + what),
                detail,
                file == null ? "" : "reload of " + file,
                Href.to("events").with("q", "revision " + change.count("revision")),
                change.texts("objects"));
    }

    /** Marks the start, each stage and the end of rollouts and canaries, but not what a stage is waiting for. */
    private static void addRollouts(List<DataRow> events, @Nullable RolloutView latest, List<ChangeMark> marks) {
        Map<String, String> stages = new HashMap<>();
        for (DataRow event : events) {
            if (!event.text("kind").equals("rollout") || !event.text("fields").contains("\"state\"")) {
                continue;
            }
            String stage = event.text("message").split(";", 2)[0];
            String[] words = stage.split("[ :]", 3);
            String subject = words.length < 2 ? stage : words[0] + " " + words[1];
            if (!stage.equals(stages.put(subject, stage))) {
                RolloutView its = latest != null && subject.equals("rollout " + latest.number()) ? latest : null;
                marks.add(new ChangeMark(
                        time(event),
                        Kind.ROLLOUT,
                        stage.substring(0, 1).toUpperCase(Locale.ROOT) + stage.substring(1),
                        its == null ? "" : its.objects(),
                        its == null ? "" : its.author(),
                        its == null && subject.startsWith("rollout ")
                                ? Href.to("events").with("q", subject)
                                : Href.to("rollout")));
            }
        }
    }

    private static String few(List<String> names) {
        return names.size() <= MAX_NAMES
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, MAX_NAMES)) + " and others";
    }

    private static Instant time(DataRow row) {
        return Objects.requireNonNullElse(row.time("time"), Instant.EPOCH);
    }
}
