package io.headgate.importer.header;

import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Writes a sequence of edits as the key {@code headers}. Headgate applies the unconditional edits in a fixed order, and
 * then the rules. So an edit becomes a rule if it has a condition, or if it has to follow one that it would otherwise
 * precede. Used once.
 */
public final class HeaderEditWriter {
    private static final String REQUEST = "request";

    /** An edit of {@code request}, {@code response} or {@code success}, with its {@code match}, which may be empty. */
    public record Step(String section, OutputMap match, HeaderEdit edit) {
        public boolean isForRequest() {
            return section.equals(REQUEST);
        }

        String key() {
            return (isForRequest() ? "> " : "< ") + edit.name();
        }
    }

    /** A step, with the index of the rule that has it; 0 stands for the unconditional edits. */
    private record Placed(Step step, int stage) {}

    private final List<Step> steps = new ArrayList<>();

    /** Appends unconditional edits to {@code request}, {@code response} or {@code success}. */
    public HeaderEditWriter add(String section, List<HeaderEdit> edits) {
        return add(section, new OutputMap(), edits);
    }

    /** Appends edits for the messages that meet a {@code match}, which may be empty. */
    public HeaderEditWriter add(String section, OutputMap match, List<HeaderEdit> edits) {
        edits.forEach(edit -> steps.add(new Step(section, match, edit)));
        return this;
    }

    public HeaderEditWriter add(List<Step> more) {
        steps.addAll(more);
        return this;
    }

    /** Adds the edits to the {@code headers} of a route or a host. */
    public void writeTo(OutputMap route) {
        List<List<Step>> stages = stages(effectiveSteps());
        write(stages.getFirst(), route.map("headers"));
        for (List<Step> stage : stages.subList(1, stages.size())) {
            var rule = new OutputMap();
            rule.map("match").putAll(stage.getFirst().match().copy());
            write(stage, rule);
            route.map("headers").add("rules", rule);
        }
    }

    /** Leaves out the steps whose result a later one discards in any case. */
    private List<Step> effectiveSteps() {
        Set<List<String>> discarded = new HashSet<>();
        List<Step> prefixes = new ArrayList<>();
        List<Step> effective = new ArrayList<>();
        for (Step step : steps.reversed()) {
            HeaderEdit edit = step.edit();
            List<String> header = List.of(step.section(), edit.name());
            boolean isPrefix = edit.kind() == HeaderEdit.Kind.REMOVE_PREFIX;
            if ((!isPrefix && discarded.contains(header))
                    || prefixes.stream()
                            .anyMatch(later -> later.section().equals(step.section())
                                    && later.edit().covers(edit.name()))) {
                continue;
            }
            effective.add(step);
            if (step.match().isEmpty() && isPrefix) {
                prefixes.add(step);
            } else if (step.match().isEmpty() && edit.discards()) {
                discarded.add(header);
            }
        }
        return effective.reversed();
    }

    private static List<List<Step>> stages(List<Step> steps) {
        List<List<Step>> stages = new ArrayList<>(List.of(new ArrayList<>()));
        Map<String, Placed> latest = new HashMap<>();
        List<Placed> prefixes = new ArrayList<>();
        for (Step step : steps) {
            boolean isPrefix = step.edit().kind() == HeaderEdit.Kind.REMOVE_PREFIX;
            int earliest = Stream.concat(
                            prefixes.stream()
                                    .filter(prefix ->
                                            step.key().startsWith(prefix.step().key())),
                            isPrefix
                                    ? latest.values().stream()
                                            .filter(each -> each.step().key().startsWith(step.key()))
                                    : Stream.ofNullable(latest.get(step.key())))
                    .mapToInt(
                            earlier -> earlier.stage() + (canJoin(earlier.step().edit(), step.edit()) ? 0 : 1))
                    .max()
                    .orElse(0);
            int stage = earliest == 0 && step.match().isEmpty() ? 0 : stages.size() - 1;
            boolean fits = stage == 0
                    ? step.match().isEmpty()
                    : stages.getLast().getFirst().match().equals(step.match())
                            && stages.getLast().getFirst().isForRequest() == step.isForRequest();
            if (!fits || stage < earliest) {
                stage = stages.size();
                stages.add(new ArrayList<>());
            }
            stages.get(stage).add(step);
            if (isPrefix) {
                prefixes.add(new Placed(step, stage));
            } else {
                latest.put(step.key(), new Placed(step, stage));
            }
        }
        return stages;
    }

    /** Replacements run last, prefixes are removed first, and cookies cannot share a line. */
    private static boolean canJoin(HeaderEdit first, HeaderEdit second) {
        return switch (second.kind()) {
            case REPLACE -> true;
            case REMOVE_PREFIX -> false;
            case SET, REMOVE -> first.kind() != HeaderEdit.Kind.REPLACE;
            case ADD ->
                first.kind() != HeaderEdit.Kind.REPLACE
                        && !(first.hasValue() && second.name().equals("set-cookie"));
        };
    }

    private static void write(List<Step> stage, OutputMap owner) {
        for (String section : List.of(REQUEST, "response", "success")) {
            writeSection(
                    stage.stream()
                            .filter(step -> step.section().equals(section))
                            .map(Step::edit)
                            .toList(),
                    owner.map(section));
        }
    }

    private static void writeSection(List<HeaderEdit> edits, OutputMap section) {
        Set<String> cleared = new LinkedHashSet<>();
        List<String> prefixes = new ArrayList<>();
        Map<String, ValueTemplate> values = new LinkedHashMap<>();
        for (HeaderEdit edit : edits) {
            if (edit.kind() == HeaderEdit.Kind.REMOVE_PREFIX) {
                prefixes.add(edit.name());
            } else if (edit.discards()) {
                cleared.add(edit.name());
                values.remove(edit.name());
            }
            if (edit.hasValue()) {
                values.merge(
                        edit.name(),
                        edit.value(),
                        (first, next) -> first.plus(", ").plus(next));
            }
        }
        cleared.stream().filter(name -> !values.containsKey(name)).forEach(name -> section.add("remove", name));
        prefixes.forEach(prefix -> section.add("remove-prefixes", prefix));
        values.forEach((name, value) -> {
            boolean isCleared = cleared.contains(name) || prefixes.stream().anyMatch(name::startsWith);
            section.map(isCleared ? "set" : "add").put(name, value);
        });
        edits.stream()
                .filter(edit -> edit.kind() == HeaderEdit.Kind.REPLACE)
                .forEach(edit -> section.add(
                        "replace",
                        OutputMap.of("name", edit.name())
                                .put("regex", edit.regex())
                                .put("with", edit.value())));
    }
}
