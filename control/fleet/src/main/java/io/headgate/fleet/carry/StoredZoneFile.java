package io.headgate.fleet.carry;

import io.headgate.dns.zone.ZoneFile;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A carried zone file that an editor reads from its text in the store.
 *
 * @param texts the texts of the carried files, by name
 */
public record StoredZoneFile(String name, Map<String, String> texts) implements ZoneFile.Text {
    /** Returns the carried file for which a {@link FileCollector} has given out a path. */
    public static Optional<ZoneFile.Text> find(Path path, Map<String, String> texts) {
        return texts.keySet().stream()
                .filter(name -> FileCollector.onTheNodes(name).equals(path))
                .findFirst()
                .map(name -> new StoredZoneFile(name, texts));
    }

    private Optional<CarriedFile> file() {
        return Optional.ofNullable(texts.get(name)).flatMap(CarriedFile::parse).filter(file -> file.keyId() == null);
    }

    @Override
    public long octets() {
        return file().map(CarriedFile::size).orElse(0);
    }

    @Override
    public InputStream open() throws IOException {
        return new ByteArrayInputStream(file().orElseThrow(() -> new FileNotFoundException(name + " is not carried"))
                .inflate());
    }

    @Override
    public ZoneFile.Text included(String written) {
        return new StoredZoneFile(CarriedFileNames.beside(name, written).orElse(written), texts);
    }
}
