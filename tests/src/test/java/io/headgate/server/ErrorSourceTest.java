package io.headgate.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the product's code turns exceptions into text only with {@code ErrorText}. */
final class ErrorSourceTest {
    /** Programs for Headgate's developers, whose messages may name classes. */
    private static final Pattern NOT_THE_PRODUCT =
            Pattern.compile("^\\.\\./(bench|proof|release|tests|tools|state/torture)/");

    /** Modules that catch I/O exceptions, but do not depend on platform/base. */
    private static final Pattern WITHOUT_BASE = Pattern.compile("^\\.\\./(state/pages|traffic/(dns|handover))/");

    /** Lines that report a bug, or that classify a message without showing it. */
    private static final Pattern ALLOWED = Pattern.compile("internal error|AuthRejection\\.of\\(");

    private static final Pattern DECLARATION = Pattern.compile("(?:Throwable|Exception) ([a-z]\\w*+)(?=[),;]| =| ->)");

    /** A catch of types whose message may be null, only a path, or the class name and message of a cause. */
    private static final Pattern WIDE_CATCH =
            Pattern.compile("catch \\([\\w |.]*?\\b(?:Throwable|(?:IO|UncheckedIO|Runtime"
                    + "|Execution|Completion|GeneralSecurity|SSL)?Exception)\\b[\\w |.]*? ([a-z]\\w*)\\) \\{");

    @Test
    void noMessageIsBuiltFromAnExceptionsOwnText() throws IOException {
        List<Path> sources = Modules.sources("src/main/java");
        assertThat(sources).hasSizeGreaterThan(1_500);
        List<String> found = new ArrayList<>();
        for (Path source : sources) {
            if (!NOT_THE_PRODUCT.matcher(source.toString()).find() && !source.endsWith("ErrorText.java")) {
                boolean hasBase = !WITHOUT_BASE.matcher(source.toString()).find();
                offences(Files.readString(source), hasBase).forEach(line -> found.add(source + ": " + line));
            }
        }
        assertThat(found)
                .as("use ErrorText.of(e), or write \"internal error\" on the line if it reports a bug")
                .isEmpty();
    }

    @Test
    void eachPatternIsFound() {
        for (String use : List.of(
                "\"a: \" + e",
                "e + \"a\"",
                "e.toString()",
                "e.getMessage()",
                "String.valueOf(e)",
                "\"a\" + e.getCause()",
                "e.getClass().getSimpleName()")) {
            assertThat(offences("catch (IOException e) {\n say(" + use + ");\n}", /* hasBase= */ true))
                    .as(use)
                    .hasSize(1);
        }
        assertThat(offences("catch (SqlException e) {\n say(\"a\" + e.getMessage(), e);\n}", /* hasBase= */ true))
                .isEmpty();
    }

    private static List<String> offences(String source, boolean hasBase) {
        List<String> lines = new ArrayList<>();
        if (!source.contains("Exception") && !source.contains("Throwable")) {
            return lines;
        }
        for (Matcher declared = DECLARATION.matcher(source); declared.find(); ) {
            String name = "\\b" + declared.group(1) + "(?:\\.getCause\\(\\))?";
            String use = "\\+ " + name + "(?![\\w.(])|(?<!\\.)" + name
                    + "(?: \\+ \"|\\.toString\\(|::toString|\\.getClass\\(\\)\\.get)" + "|valueOf\\(" + name + "\\)";
            collect(source, declared.end(), use, lines);
        }
        for (Matcher caught = WIDE_CATCH.matcher(source); hasBase && caught.find(); ) {
            collect(source, caught.start(1), "\\b" + caught.group(1) + "(?:\\.getCause\\(\\))?\\.getMessage\\(", lines);
        }
        return lines;
    }

    /** Adds the lines that match {@code use} in the scope of the variable that is declared at {@code start}. */
    private static void collect(String source, int start, String use, List<String> lines) {
        int end = start;
        for (int depth = 0; end < source.length(); end++) {
            char next = source.charAt(end);
            if (next == '{') {
                depth++;
            } else if (next == '}' && --depth <= 0) {
                break;
            }
        }
        Pattern pattern = Pattern.compile(use);
        source.substring(start, end)
                .lines()
                .filter(line ->
                        pattern.matcher(line).find() && !ALLOWED.matcher(line).find())
                .forEach(line -> lines.add(line.strip()));
    }
}
