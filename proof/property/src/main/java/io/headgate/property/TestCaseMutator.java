package io.headgate.property;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Derives new test cases from earlier ones by copying one span over another of the same kind. Many defects need the
 * same value twice, and two draws rarely agree by chance. Modelled on Hypothesis's mutation of generated test cases.
 */
final class TestCaseMutator {
    private TestCaseMutator() {}

    /** A test case with the choices of one span put in place of another's; the same one if no two are alike. */
    static List<Choice> mutate(Trial trial, Random64 random) {
        List<List<ChoiceSpan>> groups = new ArrayList<>();
        Map<Integer, List<ChoiceSpan>> byLabel = new LinkedHashMap<>();
        for (ChoiceSpan span : trial.spans()) {
            if (span.length() > 0) {
                byLabel.computeIfAbsent(span.label(), _ -> new ArrayList<>()).add(span);
            }
        }
        for (List<ChoiceSpan> group : byLabel.values()) {
            if (group.size() > 1) {
                groups.add(group);
            }
        }
        if (groups.isEmpty()) {
            return trial.choices();
        }
        List<ChoiceSpan> group = groups.get(random.below(groups.size()));
        int first = random.below(group.size());
        int second = random.below(group.size() - 1);
        ChoiceSpan from = group.get(first);
        ChoiceSpan to = group.get(second < first ? second : second + 1);
        List<Choice> choices = trial.choices();
        List<Choice> mutated = new ArrayList<>(choices.subList(0, to.start()));
        mutated.addAll(choices.subList(from.start(), from.end()));
        mutated.addAll(choices.subList(to.end(), choices.size()));
        return mutated;
    }
}
