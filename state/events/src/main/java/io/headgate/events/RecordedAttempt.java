package io.headgate.events;

/**
 * One attempt to deliver an event.
 *
 * @param status the response's status; 0 if there was none
 * @param detail the start of a failure's response body, or why there was no response; untrusted text
 */
public record RecordedAttempt(long startMillis, int durationMillis, int status, String detail) {}
