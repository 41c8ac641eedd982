package io.headgate.proxy.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Access to the file system in two steps, so that a file is checked before it is opened. Methods may block unless
 * noted.
 */
interface FileOpener {
    /**
     * Follows an absolute path to its target, without opening that. Returns null if there is none.
     *
     * @throws java.nio.file.AccessDeniedException if a directory on the way may not be searched
     */
    @Nullable
    Target find(String path) throws IOException;

    /** Returns whether an absolute path has no target now, or false if finding that out could block. Does not block. */
    default boolean isKnownToBeMissing(String path) {
        return false;
    }

    /** The kind of a {@link Target}. */
    enum Kind {
        REGULAR_FILE,
        DIRECTORY,
        /** A FIFO, socket or device. */
        SPECIAL
    }

    /** The object at the end of a path. */
    interface Target extends AutoCloseable {
        /** Returns its path without links. */
        String realPath() throws IOException;

        Kind kind() throws IOException;

        FileVersion version() throws IOException;

        /**
         * Opens this object, which must be a directory. The caller closes the result.
         *
         * @throws java.nio.file.AccessDeniedException if it may not be read
         */
        DirectoryStream<Path> entries() throws IOException;

        /**
         * Opens this very object, which must be a regular file.
         *
         * @throws java.nio.file.AccessDeniedException if it may not be read
         */
        OpenFile open() throws IOException;

        @Override
        void close();
    }

    /** Returns the best implementation for this system. The first call links native functions, and may block. */
    static FileOpener system() {
        final class Chosen {
            static final FileOpener OPENER = choose();

            private Chosen() {}
        }
        return Chosen.OPENER;
    }

    private static FileOpener choose() {
        try {
            if (LinuxFileOpener.isSupported()) {
                return new LinuxFileOpener();
            }
        } catch (LinkageError _) {
            // The C library lacks a function, or the JVM denies native access.
        }
        return new PortableFileOpener();
    }
}
