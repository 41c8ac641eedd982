package io.headgate.importer.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/**
 * Reads the files of one import, within limits that end any loop of includes. The text that it returns has no
 * byte-order mark, and its lines end with {@code \n}. A file that is not UTF-8 or UTF-16 is read as Latin-1. Confined
 * to one import.
 */
public final class SourceFiles {
    /** Far deeper than real configurations nest their includes. */
    public static final int MAX_INCLUDE_DEPTH = 16;

    /** For all files together, counting a file each time it is included: some 10,000 virtual hosts. */
    private static final int MAX_BYTES = 32 << 20;

    /** Bounds includes that multiply although their files are nearly empty. */
    private static final int MAX_READS = 100_000;

    private int remainingBytes = MAX_BYTES;
    private int reads;
    private final UnsetVariables unsetVariables = new UnsetVariables();

    /** Returns the environment variables in these files that the output has to read. */
    public UnsetVariables unsetVariables() {
        return unsetVariables;
    }

    /**
     * Reads the file that the user named, which may be a pipe.
     *
     * @throws SourceException if it cannot be read or is too large
     */
    public String read(Path file) {
        return text(file, "");
    }

    /**
     * Reads standard input to its end.
     *
     * @throws SourceException if it is too large
     */
    public String readStandardInput() throws IOException {
        return text(System.in, "standard input");
    }

    /**
     * Reads an included file.
     *
     * @param from the directive that includes it
     * @param depth 1 for a file that the main file includes
     * @throws SourceException if it cannot be read or exceeds a limit
     */
    public String include(Path file, SourceLine from, int depth) {
        if (depth > MAX_INCLUDE_DEPTH) {
            throw new SourceException(
                    from, "includes are nested more than " + MAX_INCLUDE_DEPTH + " deep. Does a file include itself?");
        }
        if (++reads > MAX_READS) {
            throw new SourceException(from, "more than " + MAX_READS + " files are included");
        }
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new SourceException(from, file + " is not a regular file");
        }
        return text(file, from + ": ");
    }

    private String text(Path file, String place) {
        try (InputStream in = Files.newInputStream(file)) {
            return text(in, place + file);
        } catch (NoSuchFileException _) {
            throw new SourceException(place + file + " does not exist");
        } catch (AccessDeniedException _) {
            throw new SourceException(place + file + " cannot be read: permission denied");
        } catch (IOException e) {
            throw new SourceException(place + file + " cannot be read: " + ErrorText.of(file, e));
        }
    }

    private String text(InputStream in, String name) throws IOException {
        byte[] bytes = in.readNBytes(remainingBytes + 1);
        if (bytes.length > remainingBytes) {
            throw new SourceException(name + ": the configuration is larger than " + (MAX_BYTES >> 20) + " MiB");
        }
        remainingBytes -= bytes.length;
        String text = decode(bytes);
        if (text.indexOf('\0') >= 0) {
            throw new SourceException(name + " is not a text file");
        }
        return text.replace("\r\n", "\n");
    }

    private static String decode(byte[] bytes) {
        String start = new String(bytes, 0, Math.min(3, bytes.length), ISO_8859_1);
        if (start.startsWith("\u00ff\u00fe") || start.startsWith("\u00fe\u00ff")) {
            return new String(bytes, UTF_16);
        }
        int from = start.equals("\u00ef\u00bb\u00bf") ? 3 : 0;
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes, from, bytes.length - from))
                    .toString();
        } catch (CharacterCodingException _) {
            return new String(bytes, from, bytes.length - from, ISO_8859_1);
        }
    }

    /** Returns the difference to report for a list whose rows the output contains in place of its name. */
    public static String copied(Path file) {
        return "The rows of " + file.getFileName() + " were copied, and later changes of the file have no effect.";
    }

    /** Whether a file name contains {@code *}, {@code ?} or {@code [}. */
    public static boolean isGlob(String pattern) {
        return pattern.chars().anyMatch(c -> c == '*' || c == '?' || c == '[');
    }

    /**
     * Returns the regular files that a name or a shell pattern matches, sorted by name. As in a shell, a wildcard does
     * not match a leading dot.
     *
     * @param directory where a relative pattern starts
     * @param from the directive that contains the pattern
     * @throws SourceException if the pattern is malformed or a directory cannot be listed
     */
    public List<Path> find(Path directory, String pattern, SourceLine from) {
        try {
            List<Path> found = List.of(pattern.startsWith("/") ? Path.of("/") : directory);
            for (Path segment : Path.of(pattern)) {
                List<Path> next = new ArrayList<>();
                for (Path parent : found) {
                    next.addAll(children(parent, segment.toString()));
                    if (next.size() > MAX_READS) {
                        throw new SourceException(from, pattern + " matches more than " + MAX_READS + " files");
                    }
                }
                found = next;
            }
            return found.stream().filter(Files::isRegularFile).sorted().toList();
        } catch (InvalidPathException | PatternSyntaxException _) {
            throw new SourceException(from, pattern + " is not a valid file name or pattern");
        } catch (IOException | DirectoryIteratorException e) {
            throw new SourceException(from, "cannot list the files of " + pattern + ": " + ErrorText.of(e));
        }
    }

    private static List<Path> children(Path parent, String segment) throws IOException {
        if (!isGlob(segment)) {
            return List.of(parent.resolve(segment));
        }
        List<Path> children = new ArrayList<>();
        if (Files.isDirectory(parent)) {
            try (DirectoryStream<Path> listing = Files.newDirectoryStream(parent, segment.replace("{", "\\{"))) {
                for (Path child : listing) {
                    if (segment.startsWith(".")
                            || !String.valueOf(child.getFileName()).startsWith(".")) {
                        children.add(child);
                    }
                }
            }
        }
        return Collections.unmodifiableList(children);
    }
}
