package io.headgate.autoscale.metrics;

import io.headgate.autoscale.recommend.RecommenderInput;
import java.util.List;

/**
 * What a {@link UsageSource} knows.
 *
 * @param problems for people, such as "Prometheus has data since ..., not since ..."; with any of them a size is not
 *     lowered
 */
public record UsageReading(List<RecommenderInput.Usage> samples, List<String> problems) {
    public UsageReading {
        samples = List.copyOf(samples);
        problems = List.copyOf(problems);
    }
}
