package io.headgate.autoscale.metrics;

import io.headgate.autoscale.recommend.RecommenderInput;
import java.util.List;

/** Who sees replicas being killed for lack of memory. Called as a {@link UsageSource} is, and by the same thread. */
public interface OomKillSource {
    /** Those that were not told before. What happened before the first call is not told. */
    List<RecommenderInput.Kill> kills() throws InterruptedException;
}
