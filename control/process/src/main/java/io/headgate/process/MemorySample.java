package io.headgate.process;

import io.headgate.proxy.memory.MemoryReading;

/**
 * A measurement of this process's memory, with its parts.
 *
 * @param residentBytes the anonymous and shared pages of the process
 * @param heapBytes the committed heap
 * @param oldBytes the old generation, with its garbage
 * @param socketBytes the kernel's socket buffers, if the cgroup counts them
 * @param otherBytes what else the tightest limit counts: other processes, files in memory, the kernel's objects
 */
public record MemorySample(
        MemoryReading reading, long residentBytes, long heapBytes, long oldBytes, long socketBytes, long otherBytes) {}
