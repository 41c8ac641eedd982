package io.headgate.drill.plan;

import java.time.Duration;

/**
 * What is looked at all through a run. When it does not hold, everything is put back, as long as that is possible.
 *
 * @param patience for how long it may not hold, such as the moment between two primaries
 */
public record RunGuard(StepCondition gate, Duration patience) {}
