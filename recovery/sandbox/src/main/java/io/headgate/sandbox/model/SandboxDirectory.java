package io.headgate.sandbox.model;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory that holds a sandbox's files. It is recognized by its name, which contains the owner's process, and by
 * the two processes recorded in it: the one that opened the sandbox and the one that keeps it open.
 *
 * @param path the same inside and outside
 */
public record SandboxDirectory(Path path) {
    /** What the sink prints when it answers. */
    public static final String READY = "ready";

    private static final Pattern NAME = Pattern.compile("bubble-(\\d{1,18})-\\d+");
    private static final int PATIENCE_SECONDS = 10;

    /** Makes one for this process. Others may pass through it, and read what lies open, but not list it. */
    public static SandboxDirectory create(Path parent) throws IOException {
        Files.createDirectories(parent);
        long pid = ProcessHandle.current().pid();
        for (int i = 1; ; i++) {
            Path path = parent.resolve("bubble-" + pid + "-" + i);
            try {
                Files.createDirectory(path);
            } catch (FileAlreadyExistsException _) {
                continue;
            }
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx--x--x"));
            var folder = new SandboxDirectory(path);
            folder.note(folder.owner(), pid);
            return folder;
        }
    }

    private Path owner() {
        return path.resolve("owner");
    }

    private Path keeper() {
        return path.resolve("keeper");
    }

    private void note(Path file, long pid) throws IOException {
        Files.writeString(file, String.valueOf(ProcessIdentity.of(pid)));
    }

    /** So that who sweeps can end it. */
    public void keptBy(Process keeper) throws IOException {
        note(keeper(), keeper.pid());
    }

    /** The root that the bubble's processes have. */
    public Path root() {
        return path.resolve("root");
    }

    /** What they have written elsewhere than in shared folders; nobody else may look there. */
    public Path written() {
        return path.resolve("written");
    }

    public Path sinkSettings() {
        return path.resolve("sink");
    }

    public Path authority() {
        return path.resolve("authority.pem");
    }

    public Path authorityKey() {
        return path.resolve("authority.key");
    }

    /** The socket of {@code EgressControlServer}. */
    public Path door() {
        return path.resolve("door");
    }

    /** What the programs said that make the bubble, and the sink. */
    public Path log() {
        return path.resolve("bubble.log");
    }

    public Path log(ApplicationSpec application) {
        return path.resolve(application.name() + ".log");
    }

    /** Removes those in a folder whose owners have died. */
    public static List<Path> sweep(Path parent) throws IOException {
        List<Path> left = all(parent).filter(SandboxDirectory::isLeft).toList();
        for (Path path : left) {
            var folder = new SandboxDirectory(path);
            folder.endKeeper();
            folder.remove();
        }
        return left;
    }

    /** This user's. In a folder that others may write to somebody may have put anything. */
    private static Stream<Path> all(Path parent) throws IOException {
        if (!Files.isDirectory(parent)) {
            return Stream.of();
        }
        List<Path> mine = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(parent)) {
            for (Path entry : entries) {
                if (NAME.matcher(entry.getFileName().toString()).matches()
                        && Files.isDirectory(entry, NOFOLLOW_LINKS)
                        && Files.getAttribute(entry, "unix:uid", NOFOLLOW_LINKS).equals(UnixAccount.ownId())) {
                    mine.add(entry);
                }
            }
        }
        return mine.stream().sorted();
    }

    /** Those in a folder that are open, with the process that keeps each. */
    public static Map<Path, ProcessHandle> open(Path parent) throws IOException {
        Map<Path, ProcessHandle> open = new TreeMap<>();
        for (Path path : all(parent).toList()) {
            ProcessIdentity keeper = mark(new SandboxDirectory(path).keeper());
            if (keeper != null && keeper.isAlive()) {
                ProcessHandle.of(keeper.pid()).ifPresent(process -> open.put(path, process));
            }
        }
        return open;
    }

    private static boolean isLeft(Path path) {
        ProcessIdentity owner = mark(new SandboxDirectory(path).owner());
        Matcher name = NAME.matcher(path.getFileName().toString());
        // Without a note it has just been made, or its owner died in that moment.
        return owner != null
                ? !owner.isAlive()
                : name.matches() && ProcessIdentity.of(Long.parseLong(name.group(1))) == null;
    }

    /** Null if there is none, or somebody has just removed it. */
    private static @Nullable ProcessIdentity mark(Path file) {
        try {
            return ProcessIdentity.parse(Files.readString(file));
        } catch (IOException _) {
            return null;
        }
    }

    /** It ends by itself when its owner does, unless it was stopped or hangs. */
    private void endKeeper() {
        ProcessIdentity keeper = mark(keeper());
        if (keeper == null || !keeper.isAlive()) {
            return;
        }
        ProcessHandle process = ProcessHandle.of(keeper.pid()).orElse(null);
        if (process != null) {
            process.destroyForcibly();
            process.onExit()
                    .completeOnTimeout(process, PATIENCE_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
    }

    /** Removes it with all that is in it. Links are not followed. */
    public void remove() throws IOException {
        remove(path);
    }

    private static void remove(Path path) throws IOException {
        if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
            for (Path entry : entries(path)) {
                remove(entry);
            }
        }
        Files.deleteIfExists(path);
    }

    private static List<Path> entries(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        } catch (NoSuchFileException _) {
            return List.of(); // somebody else sweeps too
        } catch (AccessDeniedException _) {
            // An overlay's work folder is closed to everybody, its owner too.
            Set<PosixFilePermission> mine =
                    EnumSet.range(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_EXECUTE);
            Files.setPosixFilePermissions(folder, mine);
            try (Stream<Path> entries = Files.list(folder)) {
                return entries.toList();
            }
        }
    }
}
