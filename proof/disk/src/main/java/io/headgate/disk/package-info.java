/**
 * A disk abstraction: files and directories with exactly the guarantees of a POSIX file system. The same code therefore
 * runs on a real disk and on the simulated disk of {@code proof/simulation}, which violates every assumption beyond
 * those guarantees. {@code Disk} is a directory and {@code DiskFile} an open file.
 *
 * <p>No operation blocks, except for a read that misses the cache. A sync is slow, and reports its result through a
 * callback.
 */
@NullMarked
package io.headgate.disk;

import org.jspecify.annotations.NullMarked;
