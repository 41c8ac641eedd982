package io.headgate.sandbox.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A user account of this machine, read from {@code /etc/passwd}. */
public record UnixAccount(String name, int uid, int gid, String home) {
    private static final Path PASSWD = Path.of("/etc/passwd");
    private static final int FIELDS = 7;

    /** The number of the user whose process this is. */
    static int ownId() throws IOException {
        return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    }

    public static boolean isRoot() throws IOException {
        return ownId() == 0;
    }

    /** The user whose process this is; one that has no line is at home in {@code /}. */
    public static UnixAccount own() throws IOException {
        int uid = ownId();
        int gid = (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:gid");
        return read(Files.readAllLines(PASSWD)).stream()
                .filter(account -> account.uid == uid)
                .findFirst()
                .orElse(new UnixAccount(Integer.toString(uid), uid, gid, "/"));
    }

    /**
     * Looks up a user by name.
     *
     * @throws IOException if there is no such user
     */
    public static UnixAccount of(String name) throws IOException {
        return read(Files.readAllLines(PASSWD)).stream()
                .filter(account -> account.name.equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException("user: " + name + " (expected: a user in " + PASSWD + ")"));
    }

    private static List<UnixAccount> read(List<String> lines) {
        return lines.stream()
                .map(line -> line.split(":", -1))
                .filter(fields -> fields.length == FIELDS && fields[2].matches("\\d+") && fields[3].matches("\\d+"))
                .map(fields -> new UnixAccount(
                        fields[0], Integer.parseUnsignedInt(fields[2]), Integer.parseUnsignedInt(fields[3]), fields[5]))
                .toList();
    }
}
