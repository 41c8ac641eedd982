package io.headgate.systables.tail;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One node's response to a {@link CaptureRequest}. It is sent between nodes as JSON.
 *
 * @param matched the requests that matched since the previous poll, including those that were left out
 * @param isFirst whether the capture starts with this poll
 * @param problem why the node captures nothing; null if it does
 */
public record CaptureBatch(
        List<TailedRequest> requests,
        long matched,
        boolean isFirst,
        @Nullable String problem) {
    public CaptureBatch(List<TailedRequest> requests, long matched, boolean isFirst, @Nullable String problem) {
        this.requests = List.copyOf(requests);
        this.matched = matched;
        this.isFirst = isFirst;
        this.problem = problem;
    }

    public static CaptureBatch failed(String problem) {
        return new CaptureBatch(List.of(), /* matched= */ 0, /* isFirst= */ false, problem);
    }
}
