package io.headgate.release;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files, directories and links of a package, sorted by path and without the build machine's timestamps, owners and
 * umask. Paths are relative and separated by {@code /}. Confined to one thread.
 */
final class PackageTree {
    private static final int READABLE = 0644;
    private static final int EXECUTABLE = 0755;
    private static final Entry.Folder PLAIN_FOLDER = new Entry.Folder(EXECUTABLE, /* owner= */ 0);

    /** What stands at a path. Modes are those of chmod(2); files and links belong to root. */
    sealed interface Entry {
        /**
         * A folder, also without anything in it.
         *
         * @param owner user and group, by number
         */
        record Folder(int mode, int owner) implements Entry {}

        record Link(String target) implements Entry {}

        record Data(int mode, Content content) implements Entry {}
    }

    /** Read when the package is written. */
    sealed interface Content {
        long size() throws IOException;

        InputStream open() throws IOException;

        record OfFile(Path file) implements Content {
            @Override
            public long size() throws IOException {
                return Files.size(file);
            }

            @Override
            public InputStream open() throws IOException {
                return Files.newInputStream(file);
            }
        }

        /**
         * What a program has made.
         *
         * @param bytes not changed by anybody from now on
         */
        @SuppressWarnings("ArrayRecordComponent") // never compared
        record OfBytes(byte[] bytes) implements Content {
            @Override
            public long size() {
                return bytes.length;
            }

            @Override
            public InputStream open() {
                return new ByteArrayInputStream(bytes);
            }
        }
    }

    private final NavigableMap<String, Entry> entries = new TreeMap<>();

    /** Each folder stands before what is in it. */
    NavigableMap<String, Entry> entries() {
        return Collections.unmodifiableNavigableMap(entries);
    }

    /** Puts an entry there, in place of what was; folders on the way are made when they are missing. */
    PackageTree put(String path, Entry entry) {
        for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            entries.putIfAbsent(path.substring(0, slash), PLAIN_FOLDER);
        }
        entries.put(path, entry);
        return this;
    }

    PackageTree text(String path, String text) {
        return bytes(path, text.getBytes(StandardCharsets.UTF_8));
    }

    PackageTree bytes(String path, byte[] bytes) {
        return put(path, new Entry.Data(READABLE, new Content.OfBytes(bytes)));
    }

    /** Like {@link #text}, for a program. */
    PackageTree script(String path, String text) {
        return put(path, new Entry.Data(EXECUTABLE, new Content.OfBytes(text.getBytes(StandardCharsets.UTF_8))));
    }

    /** A file of this machine: executable or not, all else of its mode is forgotten. */
    PackageTree file(String path, Path file) {
        return put(path, new Entry.Data(Files.isExecutable(file) ? EXECUTABLE : READABLE, new Content.OfFile(file)));
    }

    /** Takes an entry out, and all below it. */
    PackageTree without(String path) {
        entries.keySet().removeIf(each -> each.equals(path) || each.startsWith(path + "/"));
        return this;
    }

    /** All that is in a folder of this machine, below a path; below none if that is empty. */
    PackageTree folder(String path, Path folder) throws IOException {
        try (Stream<Path> found = Files.walk(folder)) {
            for (Path each : found.filter(each -> !each.equals(folder)).toList()) {
                String at = below(path, folder.relativize(each).toString());
                if (Files.isSymbolicLink(each)) {
                    put(at, new Entry.Link(Files.readSymbolicLink(each).toString()));
                } else if (Files.isDirectory(each)) {
                    put(at, PLAIN_FOLDER);
                } else {
                    file(at, each);
                }
            }
        }
        return this;
    }

    /** All of another tree, below a path. */
    PackageTree tree(String path, PackageTree other) {
        other.entries.forEach((at, entry) -> put(below(path, at), entry));
        return this;
    }

    private static String below(String path, String rest) {
        return path.isEmpty() ? rest : path + "/" + rest;
    }

    /** Makes all of it in a folder of this machine, but for the owners, with {@code time} as every file's time. */
    void writeTo(Path folder, Instant time) throws IOException {
        for (var entry : entries.entrySet()) {
            Path path = folder.resolve(entry.getKey());
            switch (entry.getValue()) {
                case Entry.Folder _ -> Files.createDirectories(path);
                case Entry.Link(String target) -> Files.createSymbolicLink(path, Path.of(target));
                case Entry.Data(int mode, Content content) -> {
                    try (InputStream in = content.open()) {
                        Files.copy(in, path);
                    }
                    if (mode == EXECUTABLE) {
                        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
                    }
                    Files.setLastModifiedTime(path, FileTime.from(time));
                }
            }
        }
    }
}
