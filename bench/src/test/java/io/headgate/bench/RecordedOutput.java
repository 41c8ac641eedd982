package io.headgate.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Recorded output of load generators. Values are edited where a test needs a unit or an error that did not occur in the
 * recording.
 */
public final class RecordedOutput {
    private RecordedOutput() {}

    public static String text(String name) throws IOException {
        try (var input = RecordedOutput.class.getResourceAsStream(name)) {
            if (input == null) {
                throw new IOException(name + ": no such resource");
            }
            return new String(input.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    public static Path copy(String name, Path folder) throws IOException {
        return Files.writeString(folder.resolve(name), text(name));
    }
}
