/**
 * Runs a rollout. On every node a {@code RolloutParticipant} follows it and reports. On the leader,
 * {@code RolloutController} passes the reports to {@code RolloutMachine}, which decides without I/O, and stores the
 * result. {@code RolloutActions} are the operator's commands. Every write is conditional on the record that was read.
 */
@NullMarked
package io.headgate.rollout.control;

import org.jspecify.annotations.NullMarked;
