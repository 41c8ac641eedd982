package io.headgate.etcd;

import io.headgate.base.ErrorText;
import io.headgate.base.SecretText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a password: one line of UTF-8. A byte order mark and trailing line breaks are ignored, but spaces count. */
final class PasswordFile {
    /** Far more than the 72 bytes that bcrypt uses. A larger file was named by mistake. */
    private static final int MAX_BYTES = 1024;

    private PasswordFile() {}

    /** @throws IOException with a message that names the file and contains none of its content */
    static String read(Path file) throws IOException {
        String password = SecretText.withoutByteOrderMark(text(file)).replaceFirst("[\r\n]+\\z", "");
        if (password.isEmpty()) {
            throw invalid(file, "is empty");
        }
        if (password.lines().count() > 1) {
            throw invalid(file, "has several lines");
        }
        return password;
    }

    private static String text(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (NoSuchFileException e) {
            throw new IOException("password file " + file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("cannot read password file " + file + ": permission denied", e);
        } catch (IOException e) {
            throw new IOException("cannot read password file " + file + ": " + ErrorText.of(file, e), e);
        }
        if (bytes.length > MAX_BYTES) {
            throw invalid(file, "is larger than " + MAX_BYTES + " bytes");
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException _) {
            throw invalid(file, "is not valid UTF-8");
        }
    }

    private static IOException invalid(Path file, String problem) {
        return new IOException("password file " + file + " " + problem + " (expected: the password, on one line)");
    }
}
