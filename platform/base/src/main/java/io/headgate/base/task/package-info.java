/**
 * Background work that survives its own failures, and whose state operators can see.
 *
 * <p>A node has one {@code TaskSupervisor}. A feature asks it for a {@code SupervisedTask} to repeat a step, or for an
 * executor to run separate jobs, and closes what it got. Work on an existing thread goes through {@code attempt}.
 *
 * {@snippet lang=java :
 * SupervisedTask task = supervisor.task("key-refresh", () -> {
 *     keys = fetchKeys();
 *     return Duration.ofMinutes(5);
 * });
 * task.wake();
 * }
 *
 * <h2>Failures</h2>
 *
 * <p>Whatever a step throws is counted, and the step runs again after a backoff. An {@code IOException} stands for a
 * failure of the environment, which the feature logs in its own words if it matters: a store outage fails many tasks at
 * once, and needs only one line. Anything else is unexpected, and the supervisor logs it. It also logs the I/O failures
 * of work that is wrapped in {@code TaskSupervisor.logged}.
 */
@NullMarked
package io.headgate.base.task;

import org.jspecify.annotations.NullMarked;
