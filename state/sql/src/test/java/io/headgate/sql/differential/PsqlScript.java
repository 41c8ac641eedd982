package io.headgate.sql.differential;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a script into statements as psql does. Meta-commands are skipped, and {@code \;} joins statements into one
 * query. A {@code COPY} from the data file of a regression suite becomes {@code COPY FROM STDIN}.
 */
final class PsqlScript {
    private static final Pattern TOKEN = Pattern.compile(
            String.join(
                    "|",
                    "--[^\\n]*+",
                    "(?<comment>/\\*(?:[^*/]++|/\\*.*?\\*/|\\*(?!/)|/)*+\\*/)",
                    "[eE]'(?:[^'\\\\]++|\\\\.|'')*+'",
                    "'[^']*+'",
                    "\"[^\"]*+\"",
                    "(?<tag>\\$(?:[a-zA-Z_]\\w*+)?\\$).*?\\k<tag>",
                    "\\\\;",
                    "\\\\[a-z][^\\n]*+",
                    "\\w[\\w$]*+",
                    "."),
            Pattern.DOTALL);

    /** A statement that continues after a semicolon: a rule's list of actions, or a function's body. */
    private static final Pattern UNFINISHED = Pattern.compile(
            "(?is)create\\s.*(\\brule\\s.*\\bdo\\s+(\\w+\\s*)?\\([^)]*|\\bbegin\\s+atomic\\b.*(?<!\\bend))");

    private static final Pattern COPY_FROM_STDIN = Pattern.compile("(?is)copy\\s.*\\bfrom\\s+stdin\\b.*");
    private static final Pattern DATA_FILE = Pattern.compile("\\\\set filename :abs_srcdir '/(.*)'");
    private static final String FILE_VARIABLE = ":'filename'";
    private static final String MARK = "-- unsupported";

    private final Path file;
    private final String text;
    private final List<ScriptStep> steps = new ArrayList<>();
    private final StringBuilder sql = new StringBuilder();
    private int at;
    private int line = 1;
    private boolean isMarked;
    private String dataFile = "";

    private PsqlScript(Path file) throws IOException {
        this.file = file;
        text = Files.readString(file) + "\n";
    }

    static List<ScriptStep> read(Path file) throws IOException {
        var script = new PsqlScript(file);
        Matcher token = TOKEN.matcher(script.text);
        while (token.find(script.at)) {
            script.advanceTo(token.end());
            script.accept(token.group());
        }
        script.endStatement();
        return script.steps;
    }

    private void advanceTo(int end) {
        for (; at < end; at++) {
            line += text.charAt(at) == '\n' ? 1 : 0;
        }
    }

    private void accept(String token) throws IOException {
        if (token.startsWith("--")) {
            isMarked |= token.startsWith(MARK);
        } else if (token.equals("\\;")) {
            sql.append(';');
        } else if (token.length() > 1 && token.startsWith("\\")) {
            Matcher assignment = DATA_FILE.matcher(token);
            dataFile = assignment.matches() ? assignment.group(1) : dataFile;
        } else if (token.equals(";") && !UNFINISHED.matcher(sql).matches()) {
            endStatement();
        } else if (!sql.isEmpty() || !(token.isBlank() || token.startsWith("/*"))) {
            sql.append(token);
        }
    }

    private void endStatement() throws IOException {
        if (sql.isEmpty()) {
            return;
        }
        String statement = sql.toString().strip();
        int firstLine = line - (int) sql.chars().filter(c -> c == '\n').count();
        int nextLine = text.indexOf('\n', at) + 1;
        if (nextLine > 0 && text.substring(at, nextLine).strip().startsWith(MARK)) {
            isMarked = true;
            advanceTo(nextLine);
        }
        String data = "";
        if (statement.contains(FILE_VARIABLE)) {
            statement = statement.replace(FILE_VARIABLE, "STDIN");
            data = Files.readString(file.toAbsolutePath().resolveSibling("../" + dataFile));
        } else if (COPY_FROM_STDIN.matcher(statement).matches() && text.indexOf("\n\\.\n", nextLine - 1) >= 0) {
            int end = text.indexOf("\n\\.\n", nextLine - 1) + 1;
            data = text.substring(nextLine, end);
            advanceTo(end + "\\.".length());
        }
        steps.add(new ScriptStep(statement, firstLine, data, isMarked));
        sql.setLength(0);
        isMarked = false;
    }
}
