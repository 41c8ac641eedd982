package io.headgate.autoscale.metrics;

import io.headgate.autoscale.recommend.Input;
import java.util.List;

/** Who sees replicas being killed for lack of memory. Called as a {@link UsageSource} is, and by the same thread. */
public interface KillSource {
    /** Those that were not told before. What happened before the first call is not told. */
    List<Input.Kill> kills() throws InterruptedException;
}
