package io.headgate.log;

import io.headgate.disk.Disk;

/**
 * Makes a file's directory entry durable by renaming the file and renaming it back. If a directory sync failed and the
 * process exited, the next process may see the name, sync the directory successfully, and still lose the name in a
 * power failure, because the kernel does not retry failed writes (Rebello et al., "Can Applications Recover from fsync
 * Failures?", ATC 2020). The two renames are new changes to the directory. A crash between them leaves the temporary
 * name, which is treated as the original one.
 */
public final class DirectoryEntryRenewal {
    private static final String SUFFIX = "-renewed";

    private DirectoryEntryRenewal() {}

    /** Renames a file to and fro; to be followed by a sync of the folder. */
    public static void renew(Disk disk, String name) {
        disk.rename(name, name + SUFFIX);
        disk.rename(name + SUFFIX, name);
    }

    /** The name that a file is meant to have. */
    static String meant(String name) {
        return name.endsWith(SUFFIX) ? name.substring(0, name.length() - SUFFIX.length()) : name;
    }

    /** The name under which a file is there, or the one it is meant to have. */
    public static String actual(Disk disk, String name) {
        return !disk.exists(name) && disk.exists(name + SUFFIX) ? name + SUFFIX : name;
    }

    /** Gives a file its own name if a crash left it with the other. */
    public static void restore(Disk disk, String name) {
        String actual = actual(disk, name);
        if (!actual.equals(name)) {
            disk.rename(actual, name);
        }
    }
}
