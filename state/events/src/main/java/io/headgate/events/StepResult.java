package io.headgate.events;

/**
 * The result of one step of a command that may need several.
 *
 * @param count the number of items that this step has processed
 * @param next where the next step begins, for a command that takes a first position
 */
public record StepResult(long count, boolean isComplete, EventPosition next) {}
