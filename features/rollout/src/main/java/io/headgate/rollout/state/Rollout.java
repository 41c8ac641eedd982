package io.headgate.rollout.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A running or finished rollout. Immutable; stored as JSON.
 *
 * @param number the previous rollout's plus one
 * @param id the number and a random part, because a restored store reuses numbers
 * @param result null while it runs
 * @param failures the latest changes that were rolled back, this one included, oldest first
 */
public record Rollout(
        long number,
        String id,
        RolloutRequest request,
        RolloutProgress progress,
        @Nullable RolloutResult result,
        List<Failure> failures) {

    private static final int MAX_FAILURES = 20;

    /** A change that was rolled back, by its {@link RolloutRequest#hash}. */
    public record Failure(long rollout, String hash, String reason) {}

    public Rollout {
        Objects.requireNonNull(id);
        Objects.requireNonNull(request);
        Objects.requireNonNull(progress);
        failures = List.copyOf(failures);
    }

    /** Returns the rollout that follows {@code previous}, which is null for the first. */
    public static Rollout after(@Nullable Rollout previous, String token, RolloutRequest request) {
        long number = previous == null ? 1 : previous.number + 1;
        List<Failure> failures = previous == null
                ? List.of()
                : previous.failures.stream()
                        .filter(failure -> !failure.hash.equals(request.hash()))
                        .toList();
        return new Rollout(
                number, number + "-" + token, request, RolloutProgress.BASELINE, /* result= */ null, failures);
    }

    public boolean running() {
        return result == null;
    }

    public Rollout with(RolloutProgress next) {
        return new Rollout(number, id, request, next, result, failures);
    }

    /** Returns the finished rollout, which selects no node. */
    public Rollout ended(RolloutResult end) {
        List<Failure> all = new ArrayList<>(failures);
        if (end.kind() == RolloutResult.Kind.ROLLED_BACK && !end.evidence().isEmpty()) {
            all.add(new Failure(
                    number, request.hash(), end.evidence().getFirst().words()));
        }
        return new Rollout(
                number, id, request, progress, end, all.subList(Math.max(0, all.size() - MAX_FAILURES), all.size()));
    }

    /** Returns whether this process of a node is to serve the candidate. */
    public boolean selects(String node, String process) {
        return running() && process.equals(progress.selected().get(node));
    }

    /** Returns {@code running}, {@code paused}, or the kind of its result. */
    public String state() {
        if (result != null) {
            return result.kind().toString();
        }
        return progress.mode() == RolloutProgress.Mode.PAUSED ? "paused" : "running";
    }

    /** Describes its state in one line. */
    public String words() {
        if (result == null) {
            return "rollout " + number + ": " + progress.stageWords()
                    + (progress.mode() == RolloutProgress.Mode.PAUSED ? "; paused" : "")
                    + (progress.waiting().isEmpty() ? "" : "; " + progress.waiting());
        }
        String reason = result.reason().isEmpty() ? "" : ": " + result.reason();
        return "rollout " + number
                + switch (result.kind()) {
                    case PROMOTED -> " is promoted to revision " + result.revision();
                    case ROLLED_BACK -> " is rolled back in " + progress.stageWords();
                    case ABORTED -> " is aborted";
                }
                + reason;
    }
}
