package io.headgate.drill.report;

import io.headgate.drill.report.DrillReport.PartTime;
import io.headgate.failover.DataStoreCheck;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The wording of steps, checks and notes, shared by the HTML and terminal reports. Pure. */
public final class ReportDetails {
    /** A rehearsal's note on how the copy of a data store differs from the original. */
    private static final Pattern COPY_NOTE = Pattern.compile("stores\\.([^: ]+): (.*?)\\.?", Pattern.DOTALL);

    private ReportDetails() {}

    /**
     * One step of the runbook.
     *
     * @param parts its preconditions, actions, postconditions and rollbacks that were started, in order
     * @param result such as {@code done}, {@code failed, rolled back} or {@code not run}
     * @param detail the message of its last failure; otherwise that of its action, or why it was not run
     */
    public record StepSummary(String name, List<PartTime> parts, String result, String detail) {
        public StepSummary {
            parts = List.copyOf(parts);
        }

        /** Returns the total duration of its parts, or {@code -} if none of them ended. */
        public String took() {
            return parts.stream().allMatch(part -> part.endMillis() == null)
                    ? "-"
                    : ReportTime.format(
                            parts.stream().mapToLong(PartTime::tookMillis).sum());
        }
    }

    /** Returns the steps in the order in which they began. */
    public static List<StepSummary> steps(DrillReport report) {
        Map<String, List<PartTime>> byStep = report.parts().stream()
                .collect(Collectors.groupingBy(PartTime::step, LinkedHashMap::new, Collectors.toList()));
        boolean isRehearsal = report.run().kind().equals("rehearsal");
        return byStep.values().stream()
                .map(parts -> step(parts, isRehearsal ? "run, " : ""))
                .toList();
    }

    private static StepSummary step(List<PartTime> all, String prefix) {
        String name = all.getFirst().step();
        List<PartTime> started =
                all.stream().filter(part -> !part.result().equals("not-run")).toList();
        if (started.isEmpty()) {
            return new StepSummary(name, started, "not run", all.getFirst().words());
        }
        PartTime decisive = started.getFirst();
        String rollback = "";
        String detail = "";
        for (PartTime part : started) {
            boolean isDone = part.result().equals("done");
            if (part.part().equals("undo")) {
                rollback = isDone ? ", rolled back" : ", not rolled back";
            } else {
                decisive = part;
                rollback = "";
            }
            if (!isDone || part.part().equals("act")) {
                detail = part.words();
            }
        }
        String result = decisive.result().isEmpty() ? "interrupted" : decisive.result();
        if (decisive.part().equals("check") && result.equals("done")) {
            result = "stopped before its action";
        }
        return new StepSummary(name, started, prefix + result + rollback, detail);
    }

    /** Returns the result of a check in words. */
    public static String result(DataStoreCheck check) {
        return switch (check.result()) {
            case PASSED -> "passed";
            case FAILED -> "failed";
            case UNKNOWN -> "could not be checked";
        };
    }

    /** Returns the notes, with those about a rehearsal's copy reworded so that they do not read as about production. */
    public static List<String> notes(DrillReport report) {
        List<String> notes = new ArrayList<>();
        Map<String, List<String>> byCopy = new LinkedHashMap<>();
        for (String note : report.notes()) {
            Matcher copy = COPY_NOTE.matcher(note);
            if (report.run().kind().equals("rehearsal") && copy.matches()) {
                byCopy.computeIfAbsent(copy.group(1), _ -> new ArrayList<>()).add(copy.group(2));
            } else {
                notes.add(note);
            }
        }
        byCopy.forEach((store, differences) -> notes.add("The rehearsal used a temporary copy of " + store
                + ". About that copy, not production: " + String.join("; ", differences) + "."));
        return notes;
    }
}
