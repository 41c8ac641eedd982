package io.headgate.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The last lines of a sandboxed application's log, and the environment variables that they report as missing.
 *
 * @param text whole lines
 */
record LogTail(String text) {
    private static final int MAX_BYTES = 16 << 10;
    private static final int MAX_LINES = 20;

    /** How shells, languages and frameworks complain about a variable that is not there. */
    private static final List<Pattern> MISSING = Stream.of(
                    "KeyError: '([A-Z][A-Z0-9_]+)'",
                    "\\b([A-Z][A-Z0-9_]+): (?:unbound variable|parameter (?:null or )?not set)",
                    "Could not resolve placeholder '([A-Za-z][\\w.-]*)'",
                    "(?:[Mm]issing|[Uu]nset|[Rr]equired|[Uu]ndefined|[Nn]o) (?:required )?(?:environment|env)"
                            + " var(?:iable)?s?:? [\"'`$]?([A-Z][A-Z0-9_]+)",
                    "\\b([A-Z][A-Z0-9]*_[A-Z0-9_]+)[\"'`]? (?:(?:is|was) )?"
                            + "(?:not set|not defined|missing|required|undefined|unset|must be set)")
            .map(Pattern::compile)
            .toList();

    static LogTail read(Path log) throws IOException {
        try (FileChannel file = FileChannel.open(log)) {
            long from = Math.max(0, file.size() - MAX_BYTES);
            ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
            while (bytes.hasRemaining() && file.read(bytes, from + bytes.position()) >= 0) {
                // until it is full, or the file is over
            }
            String text = new String(bytes.array(), 0, bytes.position(), UTF_8);
            return new LogTail(from == 0 ? text : text.substring(text.indexOf('\n') + 1));
        }
    }

    /** Some of them are enough to see what is wrong. */
    String lastLines() {
        List<String> lines = text.lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - MAX_LINES), lines.size()));
    }

    /** The names of variables that are missed. */
    Set<String> missingVariables() {
        Set<String> names = new TreeSet<>();
        for (Pattern pattern : MISSING) {
            Matcher matcher = pattern.matcher(text);
            while (matcher.find()) {
                names.add(matcher.group(1));
            }
        }
        return names;
    }
}
