package io.headgate.configuration.read;

import io.headgate.base.ErrorText;
import io.headgate.configuration.file.FileStamp;
import io.headgate.configuration.file.StableFiles;
import io.headgate.dns.zone.ZoneFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Opens a zone file on disk, and the files that it includes, for the zone file parser.
 *
 * @param files resolves includes, and is told of each file before it is opened
 * @param seen gets it, and those that it includes
 * @param isNewVersion whether another version of the zone is served
 */
record DiskZoneFile(Path path, ReferencedFiles files, StableFiles seen, boolean isNewVersion) implements ZoneFile.Text {
    @Override
    public String name() {
        return path.toString();
    }

    @Override
    public long octets() {
        return FileStamp.of(path).map(FileStamp::size).orElse(0L);
    }

    @Override
    public InputStream open() throws IOException {
        files.opening().accept(path);
        // A carried file is complete once it exists.
        seen.add(path, isNewVersion && !files.carried().holds(path));
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw new FileNotFoundException(path + " is not a regular file");
        }
        try {
            return Files.newInputStream(path);
        } catch (IOException e) {
            // The parser quotes the message.
            throw new IOException(ErrorText.of(path, e), e);
        }
    }

    /** Names are relative to the file that has them, as those of its own folder go with it. */
    @Override
    public ZoneFile.Text included(String name) {
        return new DiskZoneFile(files.included(path, name), files, seen, isNewVersion);
    }
}
