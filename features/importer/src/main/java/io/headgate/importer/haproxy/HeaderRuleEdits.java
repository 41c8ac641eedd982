package io.headgate.importer.haproxy;

import io.headgate.importer.header.HeaderEdit;
import io.headgate.importer.header.HeaderEditWriter;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The edits that rules make to the headers of a message, by lower-case name. Confined to one import. */
final class HeaderRuleEdits {
    private record Guarded(AclCondition condition, HeaderEdit edit) {
        boolean isConditional() {
            return !condition.equals(AclCondition.always());
        }
    }

    private final List<Guarded> edits = new ArrayList<>();
    private final Set<String> conditionalNames = new HashSet<>();
    private AclCondition condition = AclCondition.always();

    HeaderRuleEdits copy() {
        var copy = new HeaderRuleEdits();
        copy.edits.addAll(edits);
        copy.conditionalNames.addAll(conditionalNames);
        return copy;
    }

    /** Makes the edits of an action apply only to the messages that meet a condition. */
    void under(AclCondition guard, Runnable action) {
        condition = guard;
        action.run();
        condition = AclCondition.always();
    }

    void apply(HeaderEdit edit) {
        var guarded = new Guarded(condition, edit);
        edits.add(guarded);
        if (guarded.isConditional()) {
            conditionalNames.add(edit.name());
        }
    }

    void remove(String name) {
        apply(HeaderEdit.remove(name));
    }

    void set(String name, ValueTemplate value) {
        apply(HeaderEdit.set(name, value));
    }

    void add(String name, ValueTemplate value) {
        apply(HeaderEdit.add(name, value));
    }

    /** Keeps a header that Headgate would replace in the messages that meet a condition. Rules still edit it. */
    void keep(String name, AclCondition guard) {
        if (edited(name).filter(value -> value.template().isPresent()).isEmpty()) {
            var isPresent = AclCondition.test(AclCondition.Subject.HEADER, name, List.of(AclPattern.ANYTHING));
            edits.addFirst(new Guarded(
                    AclCondition.allOf(List.of(guard, isPresent)),
                    HeaderEdit.set(name, ValueTemplate.variable("header." + name))));
        }
    }

    /** Undoes all edits of a header, and returns the value that it was set to. */
    Optional<ValueTemplate> forget(String name) {
        Optional<ValueTemplate> value =
                edited(name).filter(FetchedSample.Text.class::isInstance).flatMap(FetchedSample::template);
        edits.removeIf(each -> each.edit().kind() != HeaderEdit.Kind.REMOVE_PREFIX
                && each.edit().covers(name));
        return value;
    }

    boolean removesByPrefix(String name) {
        return edits.stream()
                .map(Guarded::edit)
                .anyMatch(edit -> edit.kind() == HeaderEdit.Kind.REMOVE_PREFIX && edit.covers(name));
    }

    boolean hasConditions() {
        return !conditionalNames.isEmpty();
    }

    /** Removes the conditions that a branch has decided by now, and the edits that cannot apply on it. */
    void simplify(BranchFacts facts) {
        edits.replaceAll(
                each -> each.isConditional() ? new Guarded(facts.simplify(each.condition()), each.edit()) : each);
        edits.removeIf(each -> each.condition().equals(AclCondition.never()));
    }

    /** Returns a condition that has to be decided before the value of one of these headers is known. */
    Optional<AclCondition> openCondition(Set<String> names, BranchFacts facts) {
        if (names.stream().noneMatch(conditionalNames::contains)) {
            return Optional.empty();
        }
        simplify(facts);
        return edits.stream()
                .filter(each ->
                        each.isConditional() && names.contains(each.edit().name()))
                .map(Guarded::condition)
                .findFirst();
    }

    /** Returns the value that later rules see, unless it is still the original one. */
    Optional<FetchedSample> edited(String name) {
        for (Guarded each : edits.reversed()) {
            HeaderEdit edit = each.edit();
            if (!edit.covers(name)) {
                continue;
            }
            if (each.isConditional() || !edit.discards()) {
                return Optional.of(SampleExpressions.unavailable(name + " after this kind of edit"));
            }
            return Optional.of(edit.hasValue() ? new FetchedSample.Text(edit.value()) : new FetchedSample.Absent());
        }
        return Optional.empty();
    }

    Stream<ValueTemplate> values() {
        return edits.stream().map(Guarded::edit).filter(HeaderEdit::hasValue).map(HeaderEdit::value);
    }

    /** Returns the edits for {@code request} or {@code response}. */
    List<HeaderEditWriter.Step> steps(String section, BranchFacts facts, SampleMaps maps) {
        simplify(facts);
        return edits.stream()
                .map(each -> new HeaderEditWriter.Step(
                        section,
                        AclMatchWriter.match(maps.compact(each.condition().conjuncts())),
                        each.edit()))
                .toList();
    }
}
