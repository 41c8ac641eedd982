package io.headgate.cli.coordination;

import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.Problem;
import io.headgate.configuration.yaml.Problems;
import io.headgate.configuration.yaml.Section;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.configuration.yaml.Value;
import io.headgate.configuration.yaml.Word;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.coordination.Bounds;
import io.headgate.coordination.Call;
import io.headgate.coordination.Mechanism;
import io.headgate.coordination.Piece;
import io.headgate.coordination.Promised;
import io.headgate.coordination.Search;
import io.headgate.coordination.Specification;
import io.headgate.coordination.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What somebody says of a design: that it needs coordination, or none.
 *
 * @param size of the piece as its author has it, such as 100 seats; what is searched has {@link #searchedSizes}
 * @param expect null: he wants to know
 */
record Claim(
        String name,
        Piece piece,
        Promised promise,
        int size,
        Help help,
        List<String> ordered,
        Search.Question question,
        Bounds bounds,
        @Nullable Expectation expect) {
    /** A witness for few places is one for a hundred: all others are taken before. So the smallest are searched. */
    private static final int MOST_SEARCHED = 2;

    /** Coordination that is there already. */
    enum Help implements Word {
        NONE("none"),
        LEADER("leader"),
        MAJORITY("majority"),
        LEASE("lease"),
        TWO_PHASE_COMMIT("two-phase-commit"),
        SHARES("shares");

        private final String word;

        Help(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }

        /** What can help with a piece: shares are made of something that there is so much of. */
        static List<Help> of(Piece piece) {
            boolean canBeShared = piece == Piece.SEATS || piece == Piece.LIMIT;
            return Arrays.stream(values())
                    .filter(help -> help != SHARES || canBeShared)
                    .toList();
        }
    }

    /** What the author believes. */
    enum Expectation implements Word {
        COORDINATION("coordination"),
        FREE("free");

        private final String word;

        Expectation(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }

        boolean holds(Verdict<?, ?> verdict) {
            return (verdict instanceof Verdict.Needed) == (this == COORDINATION);
        }
    }

    /** The claims of a file, or what is wrong with it. */
    sealed interface Result {
        record Valid(List<Claim> claims) implements Result {}

        record Invalid(List<Problem> problems) implements Result {}
    }

    static Result read(Path file) throws IOException {
        var problems = new Problems();
        YamlNode root = YamlReader.read(file.toString(), TextFile.read(file), problems);
        List<Claim> claims = root == null
                ? null
                : new Value(root, "", problems)
                        .object(top -> top.require(
                                "claims",
                                value -> value.named().stream()
                                        .map(entry -> entry.value().object(section -> claim(entry.name(), section)))
                                        .filter(Objects::nonNull)
                                        .toList()));
        return claims == null || problems.refused() ? new Result.Invalid(problems.sorted()) : new Result.Valid(claims);
    }

    private static @Nullable Claim claim(String name, Section section) {
        Piece found = section.require("piece", value -> value.oneOf(List.of(Piece.values()), Piece::word));
        // With a wrong piece the file is refused; the rest is read for its own mistakes.
        Piece piece = found == null ? Piece.REGISTER : found;
        if (piece.usualSize() == 0 && found != null && section.has("size")) {
            section.conflict("size", piece.word() + " has no size");
        }
        if (section.has("with")) {
            section.conflict("ordered", "beside with (expected: one of the two)");
        }
        List<Promised> promises = found == null ? List.of(Promised.values()) : piece.promises();
        return new Claim(
                name,
                piece,
                section.read("promise", piece.usualPromise(), value -> value.oneOf(promises, Promised::word)),
                section.integer("size", piece.usualSize(), new IntRange(1, piece.mostSize())),
                section.read("with", Help.NONE, value -> value.oneOf(Help.of(piece), Help::word)),
                section.list(
                        "ordered",
                        value -> found == null ? "" : value.oneOf(List.copyOf(actions(piece)), Function.identity())),
                section.read("cut-off", (Boolean) false, Value::flag)
                        ? Search.Question.PARTITION
                        : Search.Question.COORDINATION,
                new Bounds(
                        section.integer("operations", 4, new IntRange(1, Bounds.MOST_OPERATIONS)),
                        section.integer("processes", 3, new IntRange(1, Bounds.MOST_PROCESSES))),
                section.read("expect", value -> value.word(Expectation.values())));
    }

    /** What can be done with a piece, whatever it promises. */
    private static Set<String> actions(Piece piece) {
        return new TreeSet<>(
                piece.with(piece.promises().getFirst(), Math.max(1, piece.usualSize())).operations().stream()
                        .map(Claim::action)
                        .toList());
    }

    /** What operations are ordered by: transactions all together. */
    static String action(Object operation) {
        return operation instanceof Call call ? call.action() : "transaction";
    }

    /** The sizes that are searched in place of a larger one. */
    List<Integer> searchedSizes() {
        return piece.hasPlaces()
                ? IntStream.rangeClosed(1, Math.min(size, MOST_SEARCHED))
                        .boxed()
                        .toList()
                : List.of(size);
    }

    Specification<?, ?> specification(int searchedSize) {
        return piece.with(promise, searchedSize);
    }

    Search<?, ?> search(int searchedSize) {
        return search(specification(searchedSize), searchedSize);
    }

    private <O, A> Search<O, A> search(Specification<O, A> specification, int searchedSize) {
        return new Search<>(specification, mechanism(specification, searchedSize), question, bounds);
    }

    private <O> Mechanism<? super O> mechanism(Specification<O, ?> specification, int searchedSize) {
        if (!ordered.isEmpty()) {
            return Mechanism.ordering(operation -> ordered.contains(action(operation)));
        }
        return switch (help) {
            case NONE -> Mechanism.none();
            case LEADER -> Mechanism.leader();
            case MAJORITY -> Mechanism.quorumReads();
            case LEASE -> Mechanism.lease(specification);
            case TWO_PHASE_COMMIT -> Mechanism.twoPhaseCommit(specification);
            case SHARES ->
                Mechanism.shares(
                        searchedSize,
                        bounds.processes(),
                        operation ->
                                operation instanceof Call call && call.answer().equals("yes"));
        };
    }

    /** The same with less help or a stricter promise; empty if there is none that this piece can have. */
    Optional<Claim> stricter() {
        if (help != Help.NONE || !ordered.isEmpty()) {
            return Optional.of(promising(promise, Help.NONE, List.of()));
        }
        int rung = piece.promises().indexOf(promise);
        return rung == 0
                ? Optional.empty()
                : Optional.of(promising(piece.promises().get(rung - 1), help, ordered));
    }

    Claim promising(Promised other, Help otherHelp, List<String> otherOrdered) {
        return new Claim(name, piece, other, size, otherHelp, otherOrdered, question, bounds, expect);
    }
}
