package io.headgate.importer.nginx;

import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.PrefixIndex;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.match.Truth;
import io.headgate.importer.nginx.LookupTable.Row;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the steps of a block's script that may apply to a path, and its lists of redirects. Immutable. */
final class ScriptIndex {
    /** Fewer redirects are easier to read as routes. */
    private static final int MIN_TABLE_ROWS = 8;

    private static final Pattern EXACT_PATH = Pattern.compile("\\^(/(?:[\\w/~@=,:!-]|\\\\[./-])*+)\\$");

    /** A path or a URL with a fixed host, in which only the rest of the path has captures. */
    private static final Pattern TABLE_TARGET =
            Pattern.compile("(?:https?://[\\w.:-]+|(?=/[^/$]|/$))(?:/(?:[^$?%]|\\$[1-9])*+)?(?:\\?[^$?%]*)?\\??");

    /**
     * Consecutive rewrites that redirect with the same status, and treat the query alike.
     *
     * @param table gives the target for a path, or nothing
     */
    record Redirects(List<NginxDirective> rewrites, LookupTable table) {}

    private final NginxTranslation translation;
    private final PrefixIndex steps = new PrefixIndex();
    private final int[] lastAlike;
    private final Map<Integer, Redirects> tables = new HashMap<>();

    /** The expressions of all rewrites, including those within {@code if}. */
    private final List<SearchRegex> expressions = new ArrayList<>();

    private final PrefixIndex expressionIndex = new PrefixIndex();

    ScriptIndex(NginxTranslation translation, NginxDirective block) {
        this.translation = translation;
        List<NginxDirective> children = block.children();
        for (int step = 0; step < children.size(); step++) {
            NginxDirective directive = children.get(step);
            switch (directive.name()) {
                case "rewrite" -> {
                    steps.add(SearchRegex.literalStart(directive.arg(0), /* ignoreCase= */ false), step);
                    addExpression(directive);
                }
                case "if", "set", "return", "break" -> {
                    steps.add("", step);
                    directive.children("rewrite").forEach(this::addExpression);
                }
                default -> {}
            }
        }
        lastAlike = new int[children.size()];
        for (int step = children.size() - 1; step >= 0; step--) {
            boolean isLikeNext = step + 1 < children.size() && areAlike(children.get(step), children.get(step + 1));
            lastAlike[step] = isLikeNext ? lastAlike[step + 1] : step;
        }
        int start = 0;
        while (start < children.size()) {
            String kind = kind(children.get(start));
            int end = start + 1;
            while (!kind.isEmpty() && end < children.size() && kind.equals(kind(children.get(end)))) {
                end++;
            }
            if (end - start >= MIN_TABLE_ROWS) {
                tables.put(start, redirects(children.subList(start, end)));
            }
            start = end;
        }
    }

    private static boolean areAlike(NginxDirective one, NginxDirective other) {
        return one.name().equals("if")
                && other.name().equals("if")
                && other.args().stream().noneMatch(NginxValues.NAMED_GROUP.asPredicate())
                && contents(one).equals(contents(other));
    }

    private static List<List<Object>> contents(NginxDirective block) {
        return block.children().stream()
                .map(child -> List.<Object>of(child.name(), child.args()))
                .toList();
    }

    private void addExpression(NginxDirective rewrite) {
        translation.regex(rewrite.arg(0), /* ignoreCase= */ false).ifPresent(regex -> {
            expressionIndex.add(regex.literalStart(), expressions.size());
            expressions.add(regex);
        });
    }

    /** Returns what the rows of one table have in common, or the empty string for a directive that cannot be one. */
    private String kind(NginxDirective directive) {
        if (!directive.name().equals("rewrite")
                || directive.args().size() != 3
                || !directive.arg(2).matches("permanent|redirect")
                || !TABLE_TARGET.matcher(directive.arg(1)).matches()
                || translation.regex(directive.arg(0), /* ignoreCase= */ false).isEmpty()) {
            return "";
        }
        String target = directive.arg(1);
        return directive.arg(2) + (target.endsWith("?") ? " drop" : target.contains("?") ? " append" : " keep");
    }

    private Redirects redirects(List<NginxDirective> rewrites) {
        List<Row> rows = new ArrayList<>();
        for (NginxDirective rewrite : rewrites) {
            SearchRegex regex = translation.regex(rewrite, rewrite.arg(0), /* ignoreCase= */ false);
            ValueTemplate target = NginxVariables.replace(
                    rewrite.arg(1).replaceFirst("\\?$", ""),
                    group -> Integer.parseInt(group) <= regex.whole().groups()
                            ? ValueTemplate.variable(group)
                            : ValueTemplate.EMPTY);
            Matcher exact = EXACT_PATH.matcher(rewrite.use().arg(0));
            rows.add(exact.matches() ? Row.of(exact.group(1).replace("\\", ""), target) : Row.of(regex, target));
        }
        return new Redirects(rewrites, LookupTable.inOrder(rows, ValueTemplate.EMPTY));
    }

    /** Returns the first step, at or after {@code from}, that may apply to a path; {@link PrefixIndex#END} if none. */
    int next(KnownText path, int from) {
        return steps.next(path, from);
    }

    /** Returns the last of the consecutive {@code if} blocks with the same contents as the one at a step. */
    int lastAlike(int step) {
        return lastAlike[step];
    }

    /** Returns the list of redirects that starts at a step. */
    Optional<Redirects> redirectsAt(int step) {
        return Optional.ofNullable(tables.get(step));
    }

    /** Whether any {@code rewrite} of the block may match a path. */
    boolean mayRewrite(KnownText path) {
        int position = expressionIndex.next(path, 0);
        while (position != PrefixIndex.END && expressions.get(position).matches(path) == Truth.NEVER) {
            position = expressionIndex.next(path, position + 1);
        }
        return position != PrefixIndex.END;
    }
}
