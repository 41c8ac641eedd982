package io.headgate.sandbox;

import java.time.Duration;
import java.util.OptionalInt;

/**
 * The start-up result of a sandboxed application: whether it became ready, its exit code and the end of its log.
 *
 * @param name the application's
 * @param ready whether its check has succeeded
 * @param after how long it took, or how long it was waited for
 * @param exitCode if it has ended
 * @param logEnd the last lines that it wrote on both its outputs
 */
public record ApplicationState(String name, boolean ready, Duration after, OptionalInt exitCode, String logEnd) {}
