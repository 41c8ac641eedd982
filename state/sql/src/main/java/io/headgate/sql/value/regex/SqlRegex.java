package io.headgate.sql.value.regex;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.SqlLocale;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.text.CodePointSet;
import io.headgate.sql.value.text.LocaleCharacters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A compiled regular expression. Thread-safe. */
public final class SqlRegex {
    /** A lookaround constraint with the paths of its body. */
    record CompiledLookaround(PatternPart body, boolean isAhead) {}

    final PatternPart root;
    final PatternAutomaton forward;
    final PatternAutomaton backward;
    final List<CompiledLookaround> lookarounds;
    final boolean ignoresCase;
    final LocaleCharacters locale;

    /** The characters with which a match can begin after the start of the text; null if it may be empty. */
    final @Nullable CodePointSet firstCharacters;

    private final @Nullable LazyDfa dfa;
    private final int groupCount;
    private final int size;

    private SqlRegex(PatternParser.Result pattern, LocaleCharacters locale) {
        this.locale = locale;
        var automaton = new PatternAutomaton.Builder();
        var compiler = new PatternCompiler(automaton);
        root = compiler.compile(pattern.root());
        lookarounds = pattern.lookarounds().stream()
                .map(each -> new CompiledLookaround(compiler.compile(each.body()), each.isAhead()))
                .toList();
        forward = automaton.build(/* isForward= */ true);
        backward = automaton.build(/* isForward= */ false);
        ignoresCase = pattern.options().ignoresCase();
        firstCharacters = forward.firstCharacters(root).orElse(null);
        groupCount = pattern.groupCount();
        dfa = LazyDfa.of(forward, root).orElse(null);
        size = automaton.size() + pattern.setSize() + (dfa == null ? 0 : LazyDfa.SIZE);
    }

    /** Compiles a pattern, or throws {@code 2201B} if it is invalid and class {@code 54} if it exceeds a limit. */
    public static SqlRegex compile(String pattern, RegexOptions options, SqlLocale locale) {
        checkSize(pattern.length());
        LocaleCharacters characters = LocaleCharacters.of(locale);
        return new SqlRegex(PatternParser.parse(pattern, options, characters), characters);
    }

    /** Returns whether the matches of a pattern in a text may differ between locales. */
    public static boolean dependsOnLocale(String pattern, String text) {
        return !LocaleCharacters.isAscii(text)
                || !LocaleCharacters.isAscii(pattern)
                || pattern.contains("\\u")
                || pattern.contains("\\U")
                || pattern.contains("\\x");
    }

    /** Returns whether a text has a match. Faster than finding it. */
    public boolean isFoundIn(String text, ValueContext context) {
        LazyDfa.Verdict verdict = dfa == null ? LazyDfa.Verdict.UNDECIDED : dfa.search(text, context);
        return verdict == LazyDfa.Verdict.UNDECIDED
                ? matcher(text, context).hasMatch()
                : verdict == LazyDfa.Verdict.MATCH;
    }

    public SqlRegexMatcher matcher(String text, ValueContext context) {
        return new SqlRegexMatcher(this, text, context);
    }

    /** Returns the number of capturing groups. */
    public int groupCount() {
        return groupCount;
    }

    /** Returns roughly the number of states and edges, to which the heap of this object is proportional. */
    int size() {
        return size;
    }

    static void checkSize(int size) {
        if (size > SqlLimits.MAX_REGEX_SIZE) {
            throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "regular expression is too large");
        }
    }

    /** Checks the limit before sets of positions in a text are allocated. */
    static void checkMarks(int setCount, int textLength) {
        if ((long) setCount * textLength > SqlLimits.MAX_REGEX_MARKS) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED, "regular expression is too complex for a text of this length");
        }
    }
}
