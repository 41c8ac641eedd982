package io.headgate.sql.syntax.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An option of {@code COPY}, {@code EXPLAIN} or {@code VACUUM}, or a storage parameter.
 *
 * @param value the word, string or number after the name; {@code *} for a star; null for none or a list
 * @param list the names in parentheses, as in {@code FORCE_QUOTE (a, b)}
 */
public record StatementOption(String name, @Nullable String value, List<String> list, int position) {}
