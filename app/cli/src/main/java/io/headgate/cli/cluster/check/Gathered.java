package io.headgate.cli.cluster.check;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A part of a snapshot, or the reason that it could not be read.
 *
 * @param value null if it could not be read
 */
record Gathered<T>(@Nullable T value, String failure) {
    static <T> Gathered<T> of(T value) {
        return new Gathered<>(value, "");
    }

    static <T> Gathered<T> failed(String reason) {
        return new Gathered<>(null, reason);
    }

    /** Applies a rule to the value, or reports that its check cannot be made. */
    List<ClusterFinding> check(String id, String subject, Function<T, List<ClusterFinding>> rule) {
        return value == null
                ? List.of(ClusterFinding.unknown(
                        id, subject, "not checked: " + failure, "correct that, and run the check again"))
                : rule.apply(value);
    }
}
