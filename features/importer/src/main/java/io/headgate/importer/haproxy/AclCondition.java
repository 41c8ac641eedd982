package io.headgate.importer.haproxy;

import io.headgate.importer.output.OutputMap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A condition on a request. Create compound ones with the factory methods, which simplify them. */
sealed interface AclCondition {

    /** The part of a request that a test reads. */
    enum Subject {
        PATH,
        METHOD,
        /** The client's address; the patterns are networks. */
        CLIENT,
        /** The address in the variable that the test names; the patterns are networks. */
        ADDRESS,
        /** The {@code Host} header. */
        AUTHORITY,
        /** The {@code Host} header without its port. */
        HOST,
        HEADER,
        /** Each of the comma-separated values of a header. */
        HEADER_ITEM,
        COOKIE,
        PARAMETER,
        /** The presence of a verified client certificate; the patterns are ignored. */
        CERTIFICATE,
        /** The expansion of the variable that the test names, such as {@code query}. */
        VARIABLE;

        /** Returns whether a request has exactly one such text, so that patterns can contradict each other. */
        boolean isSingleText() {
            return this == PATH || this == METHOD || this == AUTHORITY || this == HOST || this == VARIABLE;
        }
    }

    /**
     * Holds if any pattern matches.
     *
     * @param name of the header, cookie, parameter or variable, and otherwise empty
     */
    record ValueTest(Subject subject, String name, List<AclPattern> patterns) implements AclCondition {
        boolean readsSameAs(ValueTest other) {
            return subject == other.subject && name.equals(other.name);
        }

        boolean readsResponse() {
            return subject == Subject.VARIABLE && name.matches("(cache\\.)?status|response-header\\..*");
        }
    }

    record AllOf(List<AclCondition> parts) implements AclCondition {}

    record AnyOf(List<AclCondition> parts) implements AclCondition {}

    record Negation(AclCondition negated) implements AclCondition {}

    /** A test that Headgate cannot make, with a sentence for the report. */
    record Undecidable(String reason) implements AclCondition {}

    /**
     * Holds if a counter is above a rate. It is undecidable, unless its rule rejects the requests.
     *
     * @param limit the settings of the rate limit that rejects the same requests
     */
    record RateExceeded(TableLimits.Counter counter, OutputMap limit) implements AclCondition {}

    static AclCondition always() {
        return new AllOf(List.of());
    }

    static AclCondition never() {
        return new AnyOf(List.of());
    }

    static AclCondition of(boolean value) {
        return value ? always() : never();
    }

    static AclCondition test(Subject subject, String name, List<AclPattern> patterns) {
        return patterns.isEmpty() ? never() : new ValueTest(subject, name, patterns);
    }

    static AclCondition allOf(List<AclCondition> conditions) {
        List<AclCondition> parts = conditions.stream()
                .flatMap(part -> part.conjuncts().stream())
                .distinct()
                .toList();
        return parts.contains(never()) ? never() : parts.size() == 1 ? parts.getFirst() : new AllOf(parts);
    }

    /** Merges alternatives that test the same value. */
    static AclCondition anyOf(List<AclCondition> conditions) {
        List<AclCondition> all = conditions.stream()
                .flatMap(each -> each.alternatives().stream())
                .toList();
        List<AclCondition> parts = new ArrayList<>();
        int next = 0;
        while (next < all.size()) {
            AclCondition first = all.get(next++);
            if (!(first instanceof ValueTest test)) {
                parts.add(first);
                continue;
            }
            Set<AclPattern> patterns = new LinkedHashSet<>();
            while (next < all.size() && all.get(next) instanceof ValueTest other && other.readsSameAs(test)) {
                patterns.addAll(other.patterns());
                next++;
            }
            parts.add(
                    patterns.isEmpty()
                            ? test
                            : test(
                                    test.subject(),
                                    test.name(),
                                    Stream.concat(test.patterns().stream(), patterns.stream())
                                            .distinct()
                                            .toList()));
        }
        return parts.contains(always())
                ? always()
                : parts.size() == 1 ? parts.getFirst() : new AnyOf(List.copyOf(parts));
    }

    default AclCondition negate() {
        if (this instanceof Negation(var negated)) {
            return negated;
        }
        return equals(always()) ? never() : equals(never()) ? always() : new Negation(this);
    }

    default List<AclCondition> conjuncts() {
        return this instanceof AllOf(var parts) ? parts : List.of(this);
    }

    default List<AclCondition> alternatives() {
        return this instanceof AnyOf(var parts) ? parts : List.of(this);
    }

    /** Returns a condition without undecidable parts that holds only if this one does. */
    default AclCondition certainly() {
        return switch (this) {
            case ValueTest _ -> this;
            case Undecidable _, RateExceeded _ -> never();
            case Negation(var negated) -> negated.possibly().negate();
            case AllOf(var parts) ->
                allOf(parts.stream().map(AclCondition::certainly).toList());
            case AnyOf(var parts) ->
                anyOf(parts.stream().map(AclCondition::certainly).toList());
        };
    }

    /** Returns a condition without undecidable parts that holds whenever this one does. */
    default AclCondition possibly() {
        return switch (this) {
            case ValueTest _ -> this;
            case Undecidable _, RateExceeded _ -> always();
            case Negation(var negated) -> negated.certainly().negate();
            case AllOf(var parts) ->
                allOf(parts.stream().map(AclCondition::possibly).toList());
            case AnyOf(var parts) ->
                anyOf(parts.stream().map(AclCondition::possibly).toList());
        };
    }

    /** Returns the statuses from 200 to 599 for which the condition holds, or none if it tests anything else. */
    default List<Integer> statuses() {
        if (leaves().findAny().isEmpty()
                || !leaves().allMatch(leaf -> leaf instanceof ValueTest test
                        && test.readsResponse()
                        && test.name().equals("status"))) {
            return List.of();
        }
        return IntStream.range(200, 600)
                .filter(status -> mapLeaves(leaf -> of(((ValueTest) leaf)
                                .patterns().stream().anyMatch(each -> each.matches(String.valueOf(status)))))
                        .equals(always()))
                .boxed()
                .toList();
    }

    /** Returns the tests and the undecidable parts. */
    default Stream<AclCondition> leaves() {
        return switch (this) {
            case ValueTest _, Undecidable _, RateExceeded _ -> Stream.of(this);
            case Negation(var negated) -> negated.leaves();
            case AllOf(var parts) -> parts.stream().flatMap(AclCondition::leaves);
            case AnyOf(var parts) -> parts.stream().flatMap(AclCondition::leaves);
        };
    }

    /** Returns the condition with each test and undecidable part replaced. */
    default AclCondition mapLeaves(UnaryOperator<AclCondition> replacement) {
        return switch (this) {
            case ValueTest _, Undecidable _, RateExceeded _ -> replacement.apply(this);
            case Negation(var negated) -> negated.mapLeaves(replacement).negate();
            case AllOf(var parts) ->
                allOf(parts.stream().map(part -> part.mapLeaves(replacement)).toList());
            case AnyOf(var parts) ->
                anyOf(parts.stream().map(part -> part.mapLeaves(replacement)).toList());
        };
    }
}
