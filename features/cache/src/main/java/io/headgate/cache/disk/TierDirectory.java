package io.headgate.cache.disk;

import io.headgate.base.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The layout of a tier's directory, and the blocking operations on its names. */
record TierDirectory(Path root) {
    static final String TEMPORARY_SUFFIX = ".tmp";

    @FunctionalInterface
    interface Content {
        void writeTo(FileChannel file) throws IOException;
    }

    Path shard(int shard) {
        return root.resolve(HexFormat.of().toHexDigits((short) shard).substring(1));
    }

    Path file(EntryName name) {
        return shard(EntryName.shard(name.keyId())).resolve(name.text());
    }

    Path notices() {
        return root.resolve("removals");
    }

    Path lock() {
        return root.resolve("lock");
    }

    /** Finds a key's file without the index. */
    @Nullable
    EntryName find(long keyId) throws IOException {
        String prefix = EntryName.prefix(keyId);
        for (String text : list(shard(EntryName.shard(keyId)))) {
            EntryName name = text.startsWith(prefix) ? EntryName.parse(text) : null;
            if (name != null) {
                return name;
            }
        }
        return null;
    }

    /** Returns the names in a directory, or none if it does not exist. */
    static List<String> list(Path directory) throws IOException {
        // java.io creates no Path for each name, but gives no reason for a failure.
        String[] listed = directory.toFile().list();
        if (listed != null) {
            return List.of(listed);
        }
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            files.forEach(file -> names.add(directory.relativize(file).toString()));
        } catch (NoSuchFileException | NotDirectoryException _) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            throw new IOException(e);
        }
        return Collections.unmodifiableList(names);
    }

    /** Writes a private file under a temporary name and renames it. Creates its directory, and syncs nothing. */
    static void create(Path directory, String name, Content content) throws IOException {
        Path temporary = directory.resolve(name + TEMPORARY_SUFFIX);
        try {
            try (FileChannel file = openNew(directory, temporary)) {
                content.writeTo(file);
            }
            Files.move(temporary, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            try {
                Files.deleteIfExists(temporary);
            } catch (IOException also) {
                e.addSuppressed(also);
            }
            throw e;
        }
    }

    private static FileChannel openNew(Path directory, Path file) throws IOException {
        StandardOpenOption[] options = {
            StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE
        };
        try {
            return PrivateFiles.open(file, options);
        } catch (NoSuchFileException _) {
            PrivateFiles.createDirectories(directory);
            return PrivateFiles.open(file, options);
        }
    }

    /** Returns whether a name in a shard is that of an entry that was never completed. */
    static boolean isTemporary(String text) {
        return text.endsWith(TEMPORARY_SUFFIX)
                && EntryName.parse(text.substring(0, text.length() - TEMPORARY_SUFFIX.length())) != null;
    }

    /** Deletes all entries and their directories. Other files remain. The caller holds the lock. */
    void deleteEntries() throws IOException {
        for (int i = 0; i < EntryName.SHARDS; i++) {
            Path shard = shard(i);
            for (String text : list(shard)) {
                if (EntryName.parse(text) != null || isTemporary(text)) {
                    Files.deleteIfExists(shard.resolve(text));
                }
            }
            deleteIfEmpty(shard);
        }
    }

    static void deleteIfEmpty(Path directory) throws IOException {
        try {
            if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                Files.deleteIfExists(directory);
            }
        } catch (DirectoryNotEmptyException _) {
            // It has files that are not the tier's.
        }
    }
}
