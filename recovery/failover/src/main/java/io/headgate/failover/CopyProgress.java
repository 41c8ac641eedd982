package io.headgate.failover;

/**
 * The progress of copying a data store, in bytes.
 *
 * @param totalBytes as estimated; {@code bytes} may become more than that
 */
public record CopyProgress(long bytes, long totalBytes) {}
