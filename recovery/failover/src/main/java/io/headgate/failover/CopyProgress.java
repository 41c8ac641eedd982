package io.headgate.failover;

/**
 * How far a copy is.
 *
 * @param totalBytes as estimated; {@code bytes} may become more than that
 */
public record CopyProgress(long bytes, long totalBytes) {}
