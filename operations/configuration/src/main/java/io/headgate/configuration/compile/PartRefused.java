package io.headgate.configuration.compile;

import io.headgate.configuration.error.Attempt;
import io.headgate.configuration.yaml.Problem;
import io.headgate.configuration.yaml.Problem.Kind;
import io.headgate.configuration.yaml.Problem.Severity;
import io.headgate.configuration.yaml.Source;
import java.io.IOException;
import java.io.Serial;
import java.util.List;
import java.util.concurrent.Callable;

/** A part of a configuration cannot be served; says where it is written. */
public final class PartRefused extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    private final transient Problem problem;

    private PartRefused(Problem problem) {
        super(problem.toString());
        this.problem = problem;
    }

    /** Makes something of what stands at {@code at} under {@code key}. */
    static <T> T or(Source at, String key, Callable<T> making) throws PartRefused {
        return switch (Attempt.at(making)) {
            case Attempt.Made<T>(var made) -> made;
            case Attempt.Failed<T>(var why) ->
                throw new PartRefused(new Problem(Severity.ERROR, Kind.VALUE, at, key, why, List.of()));
        };
    }

    Problem problem() {
        return problem;
    }
}
