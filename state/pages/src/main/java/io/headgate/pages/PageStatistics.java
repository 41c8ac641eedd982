package io.headgate.pages;

/**
 * The sizes and counters of a {@link PageFile}.
 *
 * @param fileBytes the size of the file
 * @param usedBytes the part of it that the newest merged snapshot uses
 * @param cachedBytes the current size of the cache
 * @param nodeReads nodes read from the disk since the file was opened
 * @param writtenBytes bytes written since the file was opened
 */
public record PageStatistics(long fileBytes, long usedBytes, long cachedBytes, long nodeReads, long writtenBytes) {}
