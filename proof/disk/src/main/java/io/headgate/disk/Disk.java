package io.headgate.disk;

import java.util.List;
import java.util.function.Consumer;

/**
 * A directory on a disk, with the guarantees of a POSIX file system. Every operation except a sync takes effect
 * immediately for readers of this interface, but is <em>not durable</em>: a power failure may undo it.
 *
 * <p>A name becomes durable by {@link #sync} of the folder, what is in a file by {@link DiskFile#sync} of the file.
 * Neither stands for the other: a file that was created, written and synced is gone after a power failure unless the
 * folder was synced, too. A new file takes an old one's place for good by: write, sync the file, {@link #rename}, sync
 * the folder, each step after the one before is complete.
 *
 * <p>Confined to the node's thread.
 */
public interface Disk {
    /** The names of all files, sorted. */
    List<String> list();

    /**
     * Makes an empty file.
     *
     * @throws DiskException if there is one of that name
     */
    DiskFile create(String name);

    /**
     * The file of a name.
     *
     * @throws DiskException if there is none
     */
    DiskFile open(String name);

    /**
     * Opens a file that other threads use too. Any thread may call its {@code size}, {@code read}, {@code write} and
     * {@code truncate}, so a read that waits for the device need not hold up the node's thread. Its syncs are requested
     * and completed on the node's thread, and do not delay those of other files. The caller {@linkplain
     * DiskFile#release releases} the file.
     *
     * <p>The default suits a disk on which all work runs on one thread, such as a simulated one.
     *
     * @throws DiskException if there is no such file
     */
    default DiskFile openConcurrent(String name) {
        return open(name);
    }

    /** Whether there is a file of that name. */
    boolean exists(String name);

    /**
     * Gives a file another name, in place of the file that had it, if any. After a power failure either all of it has
     * happened or nothing.
     *
     * @throws DiskException if there is no file {@code from}
     */
    void rename(String from, String to);

    /**
     * Takes a name away. Who has the file open goes on with it.
     *
     * @throws DiskException if there is none
     */
    void delete(String name);

    /**
     * Makes all names durable that were made, changed and taken away before this call.
     *
     * @param completion called once, later, on the node's thread
     */
    void sync(Consumer<SyncOutcome> completion);
}
