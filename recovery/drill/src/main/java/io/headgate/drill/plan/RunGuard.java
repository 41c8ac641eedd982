package io.headgate.drill.plan;

import java.time.Duration;

/**
 * A condition that is monitored throughout a drill run. If it fails, the run is rolled back while that is still
 * possible.
 *
 * @param patience for how long it may not hold, such as the moment between two primaries
 */
public record RunGuard(StepCondition gate, Duration patience) {}
