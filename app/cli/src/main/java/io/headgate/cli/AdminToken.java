package io.headgate.cli;

import io.headgate.base.ErrorText;
import io.headgate.base.SecretText;
import io.headgate.configuration.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the token of a command, from a file or the environment. No message quotes a part of it. Stateless. */
public final class AdminToken {
    private static final String VARIABLE = "HEADGATE_TOKEN";

    private AdminToken() {}

    /**
     * Returns the token in {@code file}, or without a file that of the environment, or null if there is none.
     *
     * @throws IOException naming the file or the variable, and its problem
     */
    public static @Nullable String read(@Nullable Path file) throws IOException {
        if (file == null) {
            return ofVariable(System.getenv(VARIABLE));
        }
        String text;
        try {
            text = TextFile.read(file);
        } catch (IOException e) {
            throw new IOException("--token-file: cannot read " + file + ": " + ErrorText.of(file, e), e);
        }
        if (text.isBlank()) {
            throw new IOException("--token-file: " + file + " is empty. It must hold one token on one line.");
        }
        return oneLine(text, "--token-file: " + file);
    }

    /** Ignores a byte order mark, which {@code $(cat FILE)} keeps. */
    static @Nullable String ofVariable(@Nullable String value) throws IOException {
        return value == null || value.isBlank() ? null : oneLine(SecretText.of(value), "$" + VARIABLE);
    }

    private static String oneLine(String text, String source) throws IOException {
        String token = text.strip();
        if (token.chars().anyMatch(Character::isISOControl)) {
            throw new IOException(source + " must hold one token on one line, but has "
                    + (token.lines().count() > 1 ? "several lines" : "a control character"));
        }
        return token;
    }
}
