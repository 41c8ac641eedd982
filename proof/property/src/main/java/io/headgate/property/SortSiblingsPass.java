package io.headgate.property;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** A shrink pass that sorts the child spans of the same kind within a span, simplest first. */
final class SortSiblingsPass implements ShrinkPass {
    private static final Comparator<List<Choice>> ORDER = Trial::compareChoices;

    @Override
    public int places(Trial target) {
        return target.spans().size();
    }

    @Override
    public void tryFrom(int place, Shrinker shrinker) {
        Trial target = shrinker.target();
        List<ChoiceSpan> siblings = siblings(target, place);
        if (siblings.size() < 2) {
            return;
        }
        List<List<Choice>> parts = new ArrayList<>();
        for (ChoiceSpan span : siblings) {
            parts.add(target.choices().subList(span.start(), span.end()));
        }
        List<List<Choice>> sorted = new ArrayList<>(parts);
        sorted.sort(ORDER);
        if (sorted.equals(parts) || shrinker.consider(arranged(target, siblings, sorted))) {
            return;
        }
        for (int i = 0; i + 1 < parts.size(); i++) {
            if (ORDER.compare(parts.get(i), parts.get(i + 1)) > 0) {
                List<List<Choice>> swapped = new ArrayList<>(parts);
                swapped.set(i, parts.get(i + 1));
                swapped.set(i + 1, parts.get(i));
                if (shrinker.consider(arranged(target, siblings, swapped))) {
                    return;
                }
            }
        }
    }

    /** From one span on, those of its label that have the same parent; empty unless it is the first of them. */
    private static List<ChoiceSpan> siblings(Trial target, int place) {
        ChoiceSpan first = target.spans().get(place);
        for (int i = place - 1; i >= 0 && target.spans().get(i).depth() >= first.depth(); i--) {
            ChoiceSpan earlier = target.spans().get(i);
            if (earlier.depth() == first.depth() && earlier.label() == first.label()) {
                return List.of();
            }
        }
        List<ChoiceSpan> siblings = new ArrayList<>();
        siblings.add(first);
        for (ChoiceSpan span : target.spans().subList(place + 1, target.spans().size())) {
            if (span.depth() < first.depth()) {
                break;
            }
            if (span.depth() == first.depth() && span.label() == first.label()) {
                siblings.add(span);
            }
        }
        return Collections.unmodifiableList(siblings);
    }

    private static List<Choice> arranged(Trial target, List<ChoiceSpan> siblings, List<List<Choice>> parts) {
        List<Choice> choices = target.choices();
        List<Choice> arranged = new ArrayList<>(choices.size());
        int end = 0;
        for (int i = 0; i < parts.size(); i++) {
            arranged.addAll(choices.subList(end, siblings.get(i).start()));
            arranged.addAll(parts.get(i));
            end = siblings.get(i).end();
        }
        arranged.addAll(choices.subList(end, choices.size()));
        return arranged;
    }
}
