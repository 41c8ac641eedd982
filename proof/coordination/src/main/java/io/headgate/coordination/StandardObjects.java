package io.headgate.coordination;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Predefined sequential objects, such as registers, counters and sets. Their values are named a, b, c, ... */
public final class StandardObjects {
    static final int MOST_VALUES = 5;

    private static final String NOTHING = "nothing";
    private static final String YES = "yes";
    private static final String NO = "no";

    private StandardObjects() {}

    private static List<String> values(int count) {
        if (count < 1 || count > MOST_VALUES) {
            throw new IllegalArgumentException(count + " values (expected: 1.." + MOST_VALUES + ")");
        }
        return IntStream.range(0, count).mapToObj(StandardObjects::value).toList();
    }

    static String value(int number) {
        return String.valueOf((char) ('a' + number));
    }

    private static List<ObjectCall> calls(Stream<ObjectCall> some, Stream<ObjectCall> others) {
        return Stream.concat(some, others).toList();
    }

    /** Write a value, read the last one. */
    public static SequentialObject<String, ObjectCall> register(int values) {
        return new FunctionalObject<>(
                "register",
                calls(
                        values(values).stream().map(value -> ObjectCall.of("write", value)),
                        Stream.concat(Stream.of(NOTHING), values(values).stream())
                                .map(value -> ObjectCall.of("read").answered(value))),
                NOTHING,
                (state, call) -> call.action().equals("write") ? call.argument() : state,
                (state, call) -> call.action().equals("write") || call.answer().equals(state),
                values);
    }

    /** Add one, read the sum. */
    public static SequentialObject<Integer, ObjectCall> counter(int most) {
        return new FunctionalObject<>(
                "counter",
                calls(
                        Stream.of(ObjectCall.of("add")),
                        IntStream.rangeClosed(0, most)
                                .mapToObj(sum -> ObjectCall.of("read").answered(sum))),
                0,
                (state, call) -> call.action().equals("add") ? state + 1 : state,
                (state, call) -> call.action().equals("add") || call.answer().equals(state.toString()));
    }

    /** Add one, begin again with 0; nobody reads. For what is {@linkplain StateGuarantee promised} of the sum. */
    public static SequentialObject<Integer, ObjectCall> resetCounter() {
        return new FunctionalObject<>(
                "counter with reset",
                List.of(ObjectCall.of("add"), ObjectCall.of("reset")),
                0,
                (state, call) -> call.action().equals("add") ? state + 1 : 0,
                (_, _) -> true);
    }

    /** Add one; nobody reads. */
    public static SequentialObject<Integer, ObjectCall> growingCounter() {
        return new FunctionalObject<>(
                "growing counter", List.of(ObjectCall.of("add")), 0, (state, _) -> state + 1, (_, _) -> true);
    }

    /** See a figure; the largest is kept. Nobody reads. */
    public static SequentialObject<Integer, ObjectCall> maximum(int values) {
        return new FunctionalObject<>(
                "maximum",
                IntStream.rangeClosed(1, values)
                        .mapToObj(value -> ObjectCall.of("see", String.valueOf(value)))
                        .toList(),
                0,
                (state, call) -> Math.max(state, Integer.parseInt(call.argument())),
                (_, _) -> true);
    }

    /** Add elements, and perhaps remove them; nobody reads. */
    public static SequentialObject<Set<String>, ObjectCall> set(int values, boolean removes) {
        return new FunctionalObject<>(
                removes ? "set with removal" : "growing set",
                calls(
                        values(values).stream().map(value -> ObjectCall.of("add", value)),
                        removes
                                ? values(values).stream().map(value -> ObjectCall.of("remove", value))
                                : Stream.empty()),
                Set.of(),
                (state, call) -> {
                    var next = new TreeSet<>(state);
                    if (call.action().equals("add")) {
                        next.add(call.argument());
                    } else {
                        next.remove(call.argument());
                    }
                    return Set.copyOf(next);
                },
                (_, _) -> true,
                values);
    }

    /** Put a value of your own, read what everybody has put. */
    public static SequentialObject<Set<String>, ObjectCall> snapshot(int values) {
        var sets = new ArrayList<Set<String>>();
        List<String> all = values(values);
        for (int subset = 0; subset < 1 << values; subset++) {
            int chosen = subset;
            sets.add(new TreeSet<>(IntStream.range(0, values)
                    .filter(i -> (chosen >> i & 1) != 0)
                    .mapToObj(all::get)
                    .toList()));
        }
        return new FunctionalObject<>(
                "snapshot",
                calls(
                        all.stream().map(value -> ObjectCall.of("put", value)),
                        sets.stream().map(set -> ObjectCall.of("read all").answered(set))),
                Set.of(),
                (state, call) -> {
                    var next = new TreeSet<>(state);
                    if (call.action().equals("put")) {
                        next.add(call.argument());
                    }
                    return next;
                },
                (state, call) -> call.action().equals("put") || call.answer().equals(new TreeSet<>(state).toString()),
                values);
    }

    /** Put values in, take them out in the same order, each once. */
    public static SequentialObject<List<String>, ObjectCall> queue(int values) {
        return new FunctionalObject<>(
                "queue",
                calls(
                        values(values).stream().map(value -> ObjectCall.of("put", value)),
                        Stream.concat(Stream.of(NOTHING), values(values).stream())
                                .map(value -> ObjectCall.of("take").answered(value))),
                List.of(),
                (state, call) -> {
                    if (call.action().equals("put")) {
                        return Stream.concat(state.stream(), Stream.of(call.argument()))
                                .toList();
                    }
                    return state.isEmpty() ? state : state.subList(1, state.size());
                },
                (state, call) -> call.action().equals("put")
                        || call.answer().equals(state.isEmpty() ? NOTHING : state.getFirst()),
                values);
    }

    /** Append something, and be told its place. */
    public static SequentialObject<Integer, ObjectCall> log(int places) {
        return new FunctionalObject<>(
                "log",
                IntStream.rangeClosed(1, places)
                        .mapToObj(place -> ObjectCall.of("append").answered(place))
                        .toList(),
                0,
                (state, _) -> state + 1,
                (state, call) -> call.answer().equals(String.valueOf(state + 1)));
    }

    /** Propose a value, and be told which was chosen: one that somebody has proposed, for everybody the same. */
    public static SequentialObject<String, ObjectCall> consensus(int values) {
        return new FunctionalObject<>(
                "consensus",
                values(values).stream()
                        .flatMap(proposed -> values(values).stream()
                                .map(chosen ->
                                        ObjectCall.of("propose", proposed).answered(chosen)))
                        .toList(),
                NOTHING,
                (state, call) -> state.equals(NOTHING) ? call.argument() : state,
                (state, call) -> call.answer().equals(state.equals(NOTHING) ? call.argument() : state),
                values);
    }

    /** Take something that only so many can have, such as seats or the requests that a limit lets through. */
    public static SequentialObject<Integer, ObjectCall> atMost(int places) {
        if (places < 1) {
            throw new IllegalArgumentException(places + " places (expected: 1 or more)");
        }
        return new FunctionalObject<>(
                "object with at most " + places + " taken",
                Stream.of(YES, NO)
                        .map(answer -> ObjectCall.of("take").answered(answer))
                        .toList(),
                0,
                (state, _) -> Math.min(state + 1, places),
                (state, call) -> call.answer().equals(state < places ? YES : NO));
    }

    /** Take a lease if nobody has it, give it back. */
    public static SequentialObject<Boolean, ObjectCall> lease() {
        return new FunctionalObject<>(
                "lease",
                List.of(
                        ObjectCall.of("take").answered(YES),
                        ObjectCall.of("take").answered(NO),
                        ObjectCall.of("give back")),
                false,
                (_, call) -> call.action().equals("take"),
                (state, call) -> call.action().equals("give back")
                        ? state
                        : call.answer().equals(state ? NO : YES));
    }

    /** Take a name of your choice, and be told whether it was free. */
    public static SequentialObject<Set<String>, ObjectCall> chosenNames(int names) {
        return new FunctionalObject<>(
                "register of names that people choose",
                values(names).stream()
                        .flatMap(name -> Stream.of(YES, NO)
                                .map(free -> ObjectCall.of("take", name).answered(free)))
                        .toList(),
                Set.of(),
                (state, call) -> {
                    var next = new TreeSet<>(state);
                    next.add(call.argument());
                    return Set.copyOf(next);
                },
                (state, call) -> call.answer().equals(state.contains(call.argument()) ? NO : YES),
                names);
    }
}
