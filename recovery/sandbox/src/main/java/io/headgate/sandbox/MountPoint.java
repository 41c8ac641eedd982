package io.headgate.sandbox;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A mounted file system, as listed in {@code /proc/self/mountinfo}. */
record MountPoint(Path path, String type) {
    /** Those on which an overlay can stand, and that hold files of people. What the kernel makes up is none. */
    private static final Set<String> OF_FILES = Set.of(
            "ext2", "ext3", "ext4", "xfs", "btrfs", "f2fs", "zfs", "tmpfs", "overlay", "squashfs", "nfs", "nfs4");

    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    static List<MountPoint> read(List<String> lines) {
        return lines.stream().map(MountPoint::read).toList();
    }

    private static MountPoint read(String line) {
        // 36 35 98:0 /mnt1 /mnt2 rw,noatime master:1 - ext3 /dev/root rw,errors=continue
        String path = line.split(" ", 6)[4];
        String type = line.substring(line.indexOf(" - ") + 3).split(" ", 2)[0];
        String plain = ESCAPE.matcher(path)
                .replaceAll(escape ->
                        Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(escape.group(1), 8))));
        return new MountPoint(Path.of(plain), type);
    }

    boolean hasFiles() {
        return OF_FILES.contains(type);
    }
}
