/**
 * A member's directory on a real file system. {@code FileDisk} implements {@link io.headgate.disk.Disk} with a thread
 * for syncs, and {@code PageThreads} runs the reads and merges that may block.
 */
@NullMarked
package io.headgate.replica.disk;

import org.jspecify.annotations.NullMarked;
