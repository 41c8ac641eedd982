package io.headgate.failover;

import io.headgate.base.ErrorText;
import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.DataStoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Creates and removes the directories that hold copies of a data store. Each name contains the process that created it,
 * which distinguishes the leftovers of a crash from copies in use.
 *
 * @param name the data store's
 * @param folder where they are
 */
public record CopyDirectories(String name, Path folder) {
    private static final Pattern FORM = Pattern.compile("(.+)\\.copy-(\\d{1,10})-(\\d{1,15})-\\d+");

    private static final Duration ANSWER = Duration.ofSeconds(10);

    /** Behind the process's name, which may have any character: the field that is the 22nd of all. */
    private static final int BEGIN = 19;

    private static final Duration REMOVAL = Duration.ofMinutes(10);
    private static final AtomicInteger COUNT = new AtomicInteger();

    /** An empty folder that only this user can look into. */
    public Path make(CommandHost machine) {
        try {
            Files.createDirectories(folder);
            ProcessHandle self = ProcessHandle.current();
            Path made = folder.resolve(name + ".copy-" + self.pid() + "-" + begin(self) + "-" + COUNT.incrementAndGet())
                    .toAbsolutePath();
            Files.createDirectory(
                    made, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            try {
                giveTo(machine, made);
            } catch (IOException | DataStoreException e) {
                Files.delete(made);
                throw e;
            }
            return made;
        } catch (IOException e) {
            throw new DataStoreException(
                    Kind.SETUP,
                    "cannot create a directory for the copy in " + folder + ": " + ErrorText.of(folder, e)
                            + ". Check that the directory is writable.",
                    e);
        }
    }

    /** When a process has begun, counted from the machine's start: that does not move when the clock is set. */
    private static long begin(ProcessHandle process) {
        try {
            String state = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
            return Long.parseLong(state.substring(state.lastIndexOf(')') + 2).split(" ", -1)[BEGIN]);
        } catch (IOException _) {
            return 0; // It is gone, or this system does not say: then its number has to do.
        }
    }

    private static void giveTo(CommandHost machine, Path made) throws IOException {
        String user = machine.program("checking the OS user", new Script("id -un"), ANSWER)
                .succeed()
                .output()
                .strip();
        if (!Files.getOwner(made).getName().equals(user)) {
            Files.setOwner(
                    made, made.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
        }
        String reach = "cd \"$1\" || { echo \"user $(id -un) cannot access $1\" >&2; exit 1; }";
        ExternalProgram.Ended tried = machine.program(
                        "checking access to the copy's directory", new Script(reach, made.toString()), ANSWER)
                .run();
        if (tried.exitCode() != 0) {
            throw new DataStoreException(
                    Kind.SETUP, tried.said() + ". Give this user execute permission on all parent directories.");
        }
    }

    /** Removes a copy, whose server has ended. */
    public static void remove(Path copy, CommandHost machine) {
        var deleting = new Script("find \"$1\" -mindepth 1 -delete", copy.toString());
        Waits.regardless(
                () -> machine.program("removing " + copy, deleting, REMOVAL).succeed());
        try {
            Files.deleteIfExists(copy);
        } catch (IOException e) {
            throw new DataStoreException(Kind.FAILED, "cannot remove " + copy + ": " + ErrorText.of(copy, e), e);
        }
    }

    /**
     * Removes what no process uses.
     *
     * @param discard ends what may still run there, and removes the folder
     */
    public List<String> sweep(Consumer<Path> discard) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        var removed = new ArrayList<String>();
        for (Path copy : copies()) {
            if (!isUsed(copy)) {
                discard.accept(copy);
                removed.add(copy.toString());
            }
        }
        return Collections.unmodifiableList(removed);
    }

    private List<Path> copies() {
        try (Stream<Path> all = Files.list(folder)) {
            return all.map(Path::toAbsolutePath)
                    .filter(path -> {
                        Matcher form = FORM.matcher(path.getFileName().toString());
                        return form.matches() && form.group(1).equals(name);
                    })
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new DataStoreException(Kind.SETUP, folder + ": " + ErrorText.of(folder, e), e);
        }
    }

    private static boolean isUsed(Path copy) {
        Matcher form = FORM.matcher(copy.getFileName().toString());
        return form.matches()
                && ProcessHandle.of(Long.parseLong(form.group(2)))
                        .filter(process -> begin(process) == Long.parseLong(form.group(3)))
                        .isPresent();
    }
}
