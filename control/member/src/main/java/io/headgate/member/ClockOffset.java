package io.headgate.member;

import java.time.Duration;

/** The bounds of the time by which another clock is ahead of this machine's. */
public record ClockOffset(Duration min, Duration max) {}
