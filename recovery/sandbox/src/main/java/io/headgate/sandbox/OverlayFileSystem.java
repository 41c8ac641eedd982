package io.headgate.sandbox;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.headgate.sandbox.model.SandboxDirectory;
import io.headgate.sandbox.model.UnixAccount;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Builds a sandbox's file system, in which all of this machine's files are visible and writes stay in the sandbox. Each
 * directory is the lower layer of an overlay whose upper layer belongs to the sandbox. An overlay has its own inodes,
 * so sockets and pipes below it are disconnected: a database that listens in {@code /run/postgresql} is unreachable.
 *
 * <p>The folders and links that lead to overlays are made here, in {@link SandboxDirectory#root}; what is mounted there
 * is a table in the form of fstab, for one call of {@code mount} in the bubble. Where a file system is mounted
 * somewhere below a folder, that folder has no overlay of its own, but its entries do: the kernel refuses the other to
 * users without rights.
 */
final class OverlayFileSystem {
    /** What lies beside a mount point is copied, such as {@code /run/app.pid}. Swap files are not. */
    private static final long MAX_COPIED_BYTES = 16 << 20;

    private static final Path TOP = Path.of("/");
    /** Made anew for each bubble. */
    private static final List<Path> OF_KERNEL = List.of(Path.of("/proc"), Path.of("/sys"), Path.of("/dev"));

    /** By these root sets what the whole machine goes by. What is in {@code /proc/sys/net} is the bubble's own. */
    private static final List<Path> OF_MACHINE = Stream.of("sys/dev", "sys/fs", "sys/kernel", "sys/vm", "sysrq-trigger")
            .map(Path.of("/proc")::resolve)
            .toList();

    private static final List<String> DEVICES = List.of("null", "zero", "full", "random", "urandom", "tty", "ptmx");
    private static final Map<String, String> DEVICE_LINKS =
            Map.of("fd", "/proc/self/fd", "stdin", "fd/0", "stdout", "fd/1", "stderr", "fd/2");

    private final SandboxDirectory folder;
    private final List<MountPoint> mounts;
    private final boolean isRoot;
    private final StringBuilder table = new StringBuilder();
    private int layers;

    private OverlayFileSystem(SandboxDirectory folder, List<MountPoint> mounts, boolean isRoot) {
        this.folder = folder;
        this.mounts = mounts;
        this.isRoot = isRoot;
    }

    /**
     * Prepares it.
     *
     * @param shared folders that are the same inside and outside
     * @param replaced files that others stand for in the bubble, by their path without links
     * @return the table of mounts
     */
    static String prepare(SandboxDirectory folder, List<Path> shared, Map<Path, Path> replaced) throws IOException {
        List<MountPoint> mounts = MountPoint.read(Files.readAllLines(Path.of("/proc/self/mountinfo")));
        var view = new OverlayFileSystem(folder, mounts, UnixAccount.isRoot());
        Files.createDirectories(folder.written());
        Files.setPosixFilePermissions(folder.written(), PosixFilePermissions.fromString("rwx------"));
        view.show(TOP);
        view.showKernel();
        for (Path each : shared) {
            Files.createDirectories(each);
            view.mount(each, each, "none", "rbind");
        }
        view.mount(folder.path(), folder.path(), "none", "bind");
        for (var entry : replaced.entrySet()) {
            view.mount(entry.getValue(), entry.getKey(), "none", "bind");
        }
        // The root has to be a mount point itself, and the first.
        return line(folder.root(), folder.root(), "none", "bind") + view.table;
    }

    private Path inside(Path path) {
        return folder.root().resolve(TOP.relativize(path));
    }

    private void show(Path path) throws IOException {
        makeLike(path, inside(path));
        if (OF_KERNEL.contains(path) || !isOfFiles(path)) {
            return;
        }
        if (mounts.stream().noneMatch(mount -> isBelow(mount.path(), path))) {
            layer(path);
            return;
        }
        List<Path> entries;
        try (Stream<Path> listed = Files.list(path)) {
            entries = listed.toList();
        } catch (AccessDeniedException _) {
            return; // to those inside too
        }
        for (Path entry : entries) {
            try {
                showEntry(entry);
            } catch (NoSuchFileException | AccessDeniedException _) {
                // It has gone meanwhile, or is not for this user.
            }
        }
    }

    private void showEntry(Path entry) throws IOException {
        if (Files.isSymbolicLink(entry)) {
            Files.createSymbolicLink(inside(entry), Files.readSymbolicLink(entry));
        } else if (Files.isDirectory(entry)) {
            show(entry);
        } else if (Files.isRegularFile(entry) && isOfFiles(entry) && Files.size(entry) <= MAX_COPIED_BYTES) {
            Files.copy(entry, inside(entry), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    private static boolean isBelow(Path path, Path folder) {
        return path.startsWith(folder) && !path.equals(folder);
    }

    /** By the mount point that is nearest above it; of several at one place the last is seen. */
    private boolean isOfFiles(Path path) {
        MountPoint nearest = null;
        for (MountPoint mount : mounts) {
            if (path.startsWith(mount.path())
                    && (nearest == null
                            || mount.path().getNameCount() >= nearest.path().getNameCount())) {
                nearest = mount;
            }
        }
        return nearest != null && nearest.hasFiles();
    }

    private void layer(Path path) throws IOException {
        Path own = Files.createDirectory(folder.written().resolve(Integer.toString(++layers)));
        Path upper = own.resolve("upper");
        // The overlay's own folder looks like its upper layer's.
        makeLike(path, upper);
        Path work = Files.createDirectory(own.resolve("work"));
        String options = "lowerdir=" + path.toString().replace(":", "\\:") + ",upperdir=" + upper + ",workdir=" + work;
        mount(Path.of("overlay"), path, "overlay", options + (isRoot ? "" : ",userxattr"));
    }

    /** As far as this user may: who is not root owns what it makes. */
    private void makeLike(Path original, Path made) throws IOException {
        Files.createDirectories(made);
        if (isRoot) {
            for (String attribute : List.of("unix:uid", "unix:gid")) {
                Files.setAttribute(made, attribute, Files.getAttribute(original, attribute, NOFOLLOW_LINKS));
            }
        }
        Files.setAttribute(made, "unix:mode", (Integer) Files.getAttribute(original, "unix:mode") & 07777);
    }

    /** No disks, not the socket of a system's log, and nothing that would change the machine. */
    private void showKernel() throws IOException {
        mount(Path.of("proc"), Path.of("/proc"), "proc", "defaults");
        Path system = Path.of("/sys");
        if (isRoot) {
            OF_MACHINE.stream().filter(Files::exists).forEach(each -> mount(inside(each), each, "none", "bind,ro"));
            mounts.stream()
                    .map(MountPoint::path)
                    .filter(path -> path.startsWith(system))
                    .distinct()
                    .sorted()
                    .forEach(path -> mount(path, path, "none", "bind,ro"));
        } else {
            // Others can change nothing there, and have to take it as a whole.
            mount(system, system, "none", "rbind");
        }
        Path devices = Path.of("/dev");
        for (String name : DEVICES) {
            Path device = devices.resolve(name);
            if (Files.exists(device, NOFOLLOW_LINKS) && !Files.isSymbolicLink(device)) {
                Files.createFile(inside(device));
                mount(device, device, "none", "bind");
            }
        }
        for (var link : DEVICE_LINKS.entrySet()) {
            Files.createSymbolicLink(inside(devices.resolve(link.getKey())), Path.of(link.getValue()));
        }
        Path terminals = devices.resolve("pts");
        Files.createDirectory(inside(terminals));
        if (Files.isDirectory(terminals)) {
            mount(terminals, terminals, "none", "bind");
        }
        Path memory = devices.resolve("shm");
        Files.createDirectory(inside(memory));
        mount(Path.of("tmpfs"), memory, "tmpfs", "mode=1777");
    }

    private void mount(Path what, Path at, String type, String options) {
        table.append(line(what, inside(at), type, options));
    }

    private static String line(Path what, Path at, String type, String options) {
        return escape(what.toString()) + " " + escape(at.toString()) + " " + type + " " + escape(options) + " 0 0\n";
    }

    private static String escape(String text) {
        return text.replace("\\", "\\134")
                .replace(" ", "\\040")
                .replace("\t", "\\011")
                .replace("#", "\\043");
    }
}
