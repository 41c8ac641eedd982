package io.headgate.coordination;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Predefined specifications that are not sequential objects, such as unique ids, limits and agreement. */
public final class StandardSpecifications {
    /** A name that is made of the process and its count, and so like no other. */
    private static final String OWN = "a new one";

    private StandardSpecifications() {}

    /** A new id that nobody else has: the process's own name, and a number that it counts. */
    public static Specification<ObjectCall, TrivialOutcome> idsByProcess(int most) {
        return new PredicateSpecification<>(
                "ids made of a process and its count",
                IntStream.rangeClosed(1, most)
                        .mapToObj(count -> ObjectCall.of("new id").answered("own " + count))
                        .toList(),
                history -> IntStream.range(0, history.size()).allMatch(i -> {
                    int count = Long.bitCount(own(history, i)) + 1;
                    return history.event(i).operation().answer().equals("own " + count);
                }),
                Optional.of(TrivialOutcome.BY_OWN_VIEW));
    }

    /** Each process may take this many, whatever others do. */
    public static Specification<ObjectCall, TrivialOutcome> shares(int each) {
        return new PredicateSpecification<>(
                "a limit divided into shares of " + each,
                StandardObjects.atMost(each).operations(),
                history -> IntStream.range(0, history.size()).allMatch(i -> {
                    boolean isLeft = Long.bitCount(own(history, i)) < each;
                    return history.event(i).operation().answer().equals(isLeft ? "yes" : "no");
                }),
                Optional.of(TrivialOutcome.BY_OWN_VIEW));
    }

    /** Never lets more than so many through. To refuse is always right. */
    public static Specification<ObjectCall, TrivialOutcome> limit(int most) {
        return new PredicateSpecification<>(
                "a limit of " + most,
                StandardObjects.atMost(most).operations(),
                history -> history.events().stream()
                                .filter(event -> event.operation().answer().equals("yes"))
                                .count()
                        <= most,
                Optional.empty());
    }

    /** Everybody gets a number, and no two the same; there are only so many. */
    public static Specification<ObjectCall, TrivialOutcome> numbers(int most) {
        return new PredicateSpecification<>(
                "different numbers from 1 to " + most,
                IntStream.rangeClosed(1, most)
                        .mapToObj(number -> ObjectCall.of("get number").answered(number))
                        .toList(),
                StandardSpecifications::areDifferent,
                Optional.empty());
    }

    /** Everybody gets a name that nobody else has: one of his choice, or any that is not taken. */
    public static Specification<ObjectCall, TrivialOutcome> names(int choices) {
        return new PredicateSpecification<>(
                "names that no two have",
                Stream.concat(
                                StandardObjects.chosenNames(choices).operations().stream()
                                        .map(ObjectCall::argument)
                                        .distinct()
                                        .map(name -> ObjectCall.of("choose").answered(name)),
                                Stream.of(ObjectCall.of("take any").answered(OWN)))
                        .toList(),
                StandardSpecifications::areDifferent,
                Optional.empty());
    }

    private static boolean areDifferent(CausalHistory<ObjectCall> history) {
        List<String> answers = history.events().stream()
                .map(event -> event.operation().answer())
                .filter(answer -> !answer.equals(OWN))
                .toList();
        return answers.stream().distinct().count() == answers.size();
    }

    /** Everybody proposes a value and is told a chosen one; at most so many are chosen. */
    public static Specification<ObjectCall, TrivialOutcome> agreement(int values, int chosen) {
        List<ObjectCall> operations = StandardObjects.consensus(values).operations();
        Predicate<CausalHistory<ObjectCall>> isProposed = history -> history.events().stream()
                .allMatch(event -> history.events().stream()
                        .anyMatch(other -> other.operation()
                                .argument()
                                .equals(event.operation().answer())));
        Predicate<CausalHistory<ObjectCall>> areFew = history -> history.events().stream()
                        .map(event -> event.operation().answer())
                        .distinct()
                        .count()
                <= chosen;
        return new PredicateSpecification<>(
                "agreement on at most " + chosen + " of " + values + " values",
                operations,
                isProposed.and(areFew),
                Optional.empty());
    }

    /**
     * A consistent cut: how much each process has done, with all that it knew then. One that was right stays right.
     */
    public static Specification<ObjectCall, List<Integer>> cuts() {
        return new FunctionalSpecification<>(
                "a consistent cut of what has happened",
                List.of(ObjectCall.of("do something")),
                history -> LongStream.rangeClosed(0, history.all())
                        .filter(history::isPart)
                        .mapToObj(part -> IntStream.range(0, SearchBounds.MOST_PROCESSES)
                                .mapToObj(process -> Long.bitCount(part & history.by(process)))
                                .toList())
                        .collect(Collectors.toUnmodifiableSet()),
                Object::equals,
                /* isAlikeForAll= */ true,
                Optional.of("what has happened together stays a cut, whatever happens after it"));
    }

    /** What the process of an event had done before. */
    private static long own(CausalHistory<?> history, int number) {
        return history.by(history.event(number).process()) & ((1L << number) - 1);
    }
}
