/**
 * PostgreSQL's regular expressions.
 *
 * <p>{@code java.util.regex} cannot stand in: it returns the first match that backtracking finds, whereas PostgreSQL
 * returns the longest or the shortest one, and it takes exponential time on some patterns.
 *
 * <pre>{@code
 * SqlRegex regex = SqlRegex.compile("(a|ab)(c|bcd)", RegexOptions.DEFAULT, SqlLocale.C);
 * SqlRegexMatcher matcher = regex.matcher("abcd", context);
 * if (matcher.find(0)) {
 *     String first = matcher.group(1);
 * }
 * }</pre>
 *
 * <p>{@code PatternParser} builds a syntax tree, and {@code PatternCompiler} turns it into a nondeterministic automaton
 * and a tree of {@code PatternPart}s. A search has two phases. The automaton finds where the whole match starts and
 * ends, in one pass. {@code SubmatchResolver} then divides the match among the parts, if groups are wanted.
 *
 * <p>Without back references, both phases take time linear in the text. With them, the automaton accepts too much, and
 * the second phase backtracks. Every pass can be cancelled.
 */
@NullMarked
package io.headgate.sql.value.regex;

import org.jspecify.annotations.NullMarked;
