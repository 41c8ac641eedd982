package io.headgate.configuration.model;

import io.headgate.proxy.template.HeaderReplacement;
import io.headgate.proxy.template.Template;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configured changes to HTTP headers, applied in this order: remove, set, add, replace. Names are lower case and
 * never hop-by-hop; values contain no control characters.
 *
 * @param set replaces all fields of that name
 * @param add appends a field
 * @param remove removes all fields of that name
 * @param removePrefixes removes all fields whose names start with one of these
 */
public record HeaderEditsConfig(
        List<Field> set,
        List<Field> add,
        List<String> remove,
        List<String> removePrefixes,
        List<HeaderReplacement> replace) {
    public static final HeaderEditsConfig NONE = new HeaderEditsConfig(List.of(), List.of(), List.of(), List.of());

    public HeaderEditsConfig {
        set = List.copyOf(set);
        add = List.copyOf(add);
        remove = List.copyOf(remove);
        removePrefixes = List.copyOf(removePrefixes);
        replace = List.copyOf(replace);
    }

    public HeaderEditsConfig(List<Field> set, List<Field> add, List<String> remove, List<String> removePrefixes) {
        this(set, add, remove, removePrefixes, List.of());
    }

    /** A header field. */
    public record Field(String name, Template value) {}

    public boolean isEmpty() {
        return set.isEmpty() && add.isEmpty() && remove.isEmpty() && removePrefixes.isEmpty() && replace.isEmpty();
    }

    /** Returns all that it writes into headers: the lines that it sets and adds, and the text of its replacements. */
    public Stream<Field> fields() {
        return Stream.concat(
                concat(set, add).stream(), replace.stream().map(each -> new Field(each.name(), each.with())));
    }

    /** Returns the changes that have the effect of these followed by {@code later}. */
    HeaderEditsConfig then(HeaderEditsConfig later) {
        if (isEmpty()) {
            return later;
        }
        HeaderEditsConfig kept = notOverriddenBy(later);
        return new HeaderEditsConfig(
                concat(kept.set, later.set),
                concat(kept.add, later.add),
                concat(kept.remove, later.remove),
                concat(removePrefixes, later.removePrefixes),
                concat(kept.replace, later.replace));
    }

    /** Returns the changes to the headers that {@code later} neither sets nor removes. */
    HeaderEditsConfig notOverriddenBy(HeaderEditsConfig later) {
        return only(name -> !later.remove.contains(name)
                && later.removePrefixes.stream().noneMatch(name::startsWith)
                && later.set.stream().noneMatch(field -> field.name().equals(name)));
    }

    /**
     * Returns the changes that are the same for every request: all removals, and the lines of the headers that {@link
     * #variable} does not cover.
     */
    public HeaderEditsConfig literal() {
        Set<String> variable = variableNames();
        HeaderEditsConfig lines = only(name -> !variable.contains(name));
        return new HeaderEditsConfig(lines.set, lines.add, remove, removePrefixes);
    }

    /** Returns all lines of the headers that have a value with variables, so that each keeps its order. */
    public HeaderEditsConfig variable() {
        HeaderEditsConfig lines = only(variableNames()::contains);
        return new HeaderEditsConfig(lines.set, lines.add, List.of(), List.of());
    }

    private Set<String> variableNames() {
        return Stream.concat(set.stream(), add.stream())
                .filter(field -> field.value().constant() == null)
                .map(Field::name)
                .collect(Collectors.toSet());
    }

    private HeaderEditsConfig only(Predicate<String> names) {
        return isEmpty()
                ? this
                : new HeaderEditsConfig(
                        set.stream().filter(field -> names.test(field.name())).toList(),
                        add.stream().filter(field -> names.test(field.name())).toList(),
                        remove.stream().filter(names).toList(),
                        removePrefixes,
                        replace.stream().filter(each -> names.test(each.name())).toList());
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
