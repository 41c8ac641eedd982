package io.headgate.release;

import static org.apache.commons.compress.archivers.tar.TarConstants.LF_DIR;
import static org.apache.commons.compress.archivers.tar.TarConstants.LF_NORMAL;
import static org.apache.commons.compress.archivers.tar.TarConstants.LF_SYMLINK;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Writes a {@link PackageTree} as a tar archive with Commons Compress. The bytes depend only on the tree and the time.
 */
final class Tar {
    private Tar() {}

    /**
     * Writes the whole archive; {@code out} stays open.
     *
     * @param root the prefix of every path: empty, or a directory with its slash, which is then the first entry
     * @param time the modification time of every entry
     */
    static void write(PackageTree tree, String root, Instant time, OutputStream out) throws IOException {
        var tar = new TarArchiveOutputStream(out, "UTF-8");
        // dpkg rejects POSIX's extended headers; every reader accepts GNU's long names.
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
        if (!root.isEmpty()) {
            write(tar, root, new PackageTree.Entry.Folder(0755, /* owner= */ 0), time);
        }
        for (var entry : tree.entries().entrySet()) {
            String slash = entry.getValue() instanceof PackageTree.Entry.Folder ? "/" : "";
            write(tar, root + entry.getKey() + slash, entry.getValue(), time);
        }
        tar.finish();
    }

    private static void write(TarArchiveOutputStream tar, String path, PackageTree.Entry entry, Instant time)
            throws IOException {
        TarArchiveEntry header;
        switch (entry) {
            case PackageTree.Entry.Folder(int mode, int owner) -> {
                header = new TarArchiveEntry(path, LF_DIR);
                header.setMode(mode);
                header.setIds(owner, owner);
            }
            case PackageTree.Entry.Link(String target) -> {
                header = new TarArchiveEntry(path, LF_SYMLINK);
                header.setMode(0777);
                header.setLinkName(target);
            }
            case PackageTree.Entry.Data(int mode, PackageTree.Content content) -> {
                header = new TarArchiveEntry(path, LF_NORMAL);
                header.setMode(mode);
                header.setSize(content.size());
            }
        }
        header.setLastModifiedTime(FileTime.from(time));
        tar.putArchiveEntry(header);
        if (entry instanceof PackageTree.Entry.Data data) {
            try (var in = data.content().open()) {
                in.transferTo(tar);
            }
        }
        tar.closeArchiveEntry();
    }
}
