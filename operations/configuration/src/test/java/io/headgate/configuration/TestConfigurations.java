package io.headgate.configuration;

import io.headgate.configuration.yaml.ConfigProblem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Configurations for tests, read at a fixed time and in a directory that contains the files they reference. */
public final class TestConfigurations {

    public static final Path FOLDER =
            Path.of("src/test/resources/io/headgate/configuration").toAbsolutePath();
    public static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private TestConfigurations() {}

    /** A valid file in which every key of the language is used. */
    public static String full() {
        try {
            return Files.readString(FOLDER.resolve("full.yaml"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static ConfigResult read(String text) {
        return ConfigReader.read("front.yaml", text, FOLDER, NOW);
    }

    public static ConfigResult.Valid valid(String text) {
        return switch (read(text)) {
            case ConfigResult.Valid valid -> valid;
            case ConfigResult.Invalid(var problems) -> throw new AssertionError("refused: " + problems + "\n" + text);
        };
    }

    /** The problems of a refused text, or the warnings of an accepted one. */
    public static List<ConfigProblem> problems(String text) {
        return BrokenFilesTest.problems(read(text));
    }
}
