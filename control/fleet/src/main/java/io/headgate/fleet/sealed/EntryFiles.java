package io.headgate.fleet.sealed;

import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import io.headgate.base.Sha256;
import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.secrets.Secret;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A private directory with one file for each entry. Several processes may use it at once, because a file is only ever
 * replaced whole. Used by one thread at a time, except for {@link #problem}.
 */
final class EntryFiles {
    private static final int FORMAT = 1;
    private static final String SUFFIX = ".json";
    private static final Pattern UNSAFE_IN_NAME = Pattern.compile("^[.-]|[^a-z0-9.-]");

    /** With the hash and the suffix of a temporary file, a name stays well below the usual limit of 255 bytes. */
    private static final int MAX_READABLE_NAME_CHARS = 80;

    /** A temporary file of this age was left by a crash, and is not being written by another process. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

    private final Path directory;
    private final EventLog events;

    /** The advice for a damaged file that has to stay; null if such a file is moved aside. */
    private final @Nullable String damageAdvice;

    /** The problem of each file that could not be used, until its entry is read or written again. */
    private final Map<Path, String> problems = new ConcurrentSkipListMap<>();

    /** The damaged files whose entries have not been written again. The directory works without them. */
    private final Set<Path> movedAside = new HashSet<>();

    /** The field that files of every format have. */
    private record Header(int format) {}

    /** The content of a file. The checksum covers the key, the JSON and the secret. */
    private record Content(
            int format,
            String key,
            String checksum,
            String json,
            @Nullable String secret) {
        Entry entry() {
            return new Entry(json, secret == null ? null : new Secret(secret));
        }
    }

    EntryFiles(Path directory, EventLog events) {
        this(directory, events, /* damageAdvice= */ null);
    }

    EntryFiles(Path directory, EventLog events, @Nullable String damageAdvice) {
        this.damageAdvice = damageAdvice;
        this.directory = directory;
        this.events = events;
    }

    /** Reads all entries. Reports and skips a file that cannot be used, and moves it aside if it is damaged. */
    SortedMap<String, Entry> readAll() throws IOException {
        PrivateFiles.createDirectories(directory);
        PrivateFiles.restrictToOwner(directory);
        SortedMap<String, Entry> entries = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*{" + SUFFIX + ",.new}")) {
            for (Path file : files) {
                try {
                    if (file.toString().endsWith(SUFFIX)) {
                        read(file, entries);
                    } else {
                        deleteIfAbandoned(file);
                    }
                } catch (NoSuchFileException _) {
                    // Another process has deleted it.
                } catch (IOException e) {
                    report(
                            file,
                            "cannot read " + file + ": " + ErrorText.of(file, e)
                                    + ". Check its owner and permissions.");
                }
            }
        }
        return entries;
    }

    /** Reads all entries without changing the directory, and fails at a file that cannot be used. */
    SortedMap<String, Entry> readStrictly(String advice) throws IOException {
        SortedMap<String, Entry> entries = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path file : files) {
                Content content = StoredJson.parse(Files.readAllBytes(file), Content.class);
                if (content == null || !isIntact(content, file)) {
                    throw new IOException(file + " is damaged, or a newer release wrote it. " + advice);
                }
                entries.put(content.key(), content.entry());
            }
        }
        return entries;
    }

    private void read(Path file, Map<String, Entry> into) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        Content content = StoredJson.parse(bytes, Content.class);
        if (content != null && isIntact(content, file)) {
            into.put(content.key(), content.entry());
            problems.remove(file);
            return;
        }
        Header header = StoredJson.parse(bytes, Header.class);
        if (header != null && header.format() > FORMAT) {
            report(file, file + " was written by a newer release and is ignored. Upgrade this node.");
        } else if (damageAdvice != null) {
            report(file, file + " is damaged. " + damageAdvice);
        } else {
            String message = file + " is damaged and was moved to "
                    + moveAside(file).getFileName() + ". Its content is obtained again if it is needed.";
            problems.remove(file);
            movedAside.add(file);
            events.publish(NodeEvent.Kind.PROBLEM, message);
        }
    }

    private boolean isIntact(Content content, Path file) {
        return content.format() == FORMAT
                && checksum(content.key(), content.json(), content.secret()).equals(content.checksum())
                && file.equals(fileOf(content.key()));
    }

    private static void deleteIfAbandoned(Path file) throws IOException {
        if (Files.getLastModifiedTime(file).toInstant().plus(ABANDONED_AFTER).isBefore(Instant.now())) {
            Files.deleteIfExists(file);
        }
    }

    /** Writes and then deletes entries, each atomically, and returns when all changes are durable. */
    void change(Map<String, Entry> written, Set<String> deleted) throws IOException {
        for (Map.Entry<String, Entry> each : written.entrySet()) {
            write(each.getKey(), each.getValue());
        }
        for (String key : deleted) {
            Files.deleteIfExists(fileOf(key));
            problems.remove(fileOf(key));
            movedAside.remove(fileOf(key));
        }
        PrivateFiles.syncDirectory(directory);
    }

    private void write(String key, Entry entry) throws IOException {
        Path file = fileOf(key);
        String secret = entry.secret() == null ? null : entry.secret().pem();
        var content = new Content(FORMAT, key, checksum(key, entry.json(), secret), entry.json(), secret);
        Path next = PrivateFiles.writeBeside(file, (Json.line(content) + "\n").getBytes(StandardCharsets.UTF_8));
        try {
            if (problems.containsKey(file) && Files.exists(file)) {
                // It could not be read, but may hold the only copy of a key.
                moveAside(file);
            }
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            problems.remove(file);
            movedAside.remove(file);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    /** Returns whether the entry's file could not be used, so that its absence from {@link #readAll} means nothing. */
    boolean isUnusable(String key) {
        return problems.containsKey(fileOf(key)) || movedAside.contains(fileOf(key));
    }

    /** Returns whether the entry has a file that could not be read. Thread-safe. */
    boolean isUnreadable(String key) {
        return !problems.isEmpty() && problems.containsKey(fileOf(key));
    }

    /** Returns the problem of the first file that has one. Thread-safe. */
    Optional<String> problem() {
        return problems.values().stream().findFirst();
    }

    private void report(Path file, String problem) {
        if (!problem.equals(problems.put(file, problem))) {
            events.publish(NodeEvent.Kind.PROBLEM, problem);
        }
    }

    private static Path moveAside(Path file) throws IOException {
        return Files.move(file, file.resolveSibling(file.getFileName() + ".unusable-" + System.currentTimeMillis()));
    }

    /** The readable part is for operators. The hash makes the name unique, also where file names ignore case. */
    private Path fileOf(String key) {
        String start = key.substring(0, Math.min(key.length(), MAX_READABLE_NAME_CHARS));
        String readable = UNSAFE_IN_NAME.matcher(start.toLowerCase(Locale.ROOT)).replaceAll("_");
        return directory.resolve(readable + "-" + hash(key) + SUFFIX);
    }

    private static String checksum(String key, String json, @Nullable String secret) {
        return hash(key + "\0" + json + (secret == null ? "" : "\0" + secret));
    }

    private static String hash(String text) {
        byte[] digest = Sha256.of(text.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest, 0, 16);
    }
}
