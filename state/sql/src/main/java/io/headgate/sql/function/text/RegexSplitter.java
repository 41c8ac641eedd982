package io.headgate.sql.function.text;

import io.headgate.sql.value.regex.SqlRegexMatcher;
import java.util.Spliterators;
import java.util.function.Consumer;

/** The fields between the matches of a regular expression. An empty match at either end of a field does not split. */
final class RegexSplitter extends Spliterators.AbstractSpliterator<String> {
    private final String text;
    private final SqlRegexMatcher matcher;
    private boolean hasMatch;

    /** The start of the next field; negative after the last one. */
    private int fieldStart;

    RegexSplitter(String text, SqlRegexMatcher matcher) {
        super(Long.MAX_VALUE, ORDERED);
        this.text = text;
        this.matcher = matcher;
        hasMatch = matcher.find(0);
    }

    @Override
    public boolean tryAdvance(Consumer<? super String> action) {
        if (fieldStart < 0) {
            return false;
        }
        while (hasMatch && (matcher.end(0) == fieldStart || matcher.start(0) == text.length())) {
            hasMatch = matcher.findNext();
        }
        action.accept(text.substring(fieldStart, hasMatch ? matcher.start(0) : text.length()));
        fieldStart = hasMatch ? matcher.end(0) : -1;
        return true;
    }
}
