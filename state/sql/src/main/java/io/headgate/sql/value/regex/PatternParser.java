package io.headgate.sql.value.regex;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.regex.PatternNode.Alternation;
import io.headgate.sql.value.regex.PatternNode.Anchor;
import io.headgate.sql.value.regex.PatternNode.BackReference;
import io.headgate.sql.value.regex.PatternNode.Constraint;
import io.headgate.sql.value.regex.PatternNode.Greediness;
import io.headgate.sql.value.regex.PatternNode.Group;
import io.headgate.sql.value.regex.PatternNode.Lookaround;
import io.headgate.sql.value.regex.PatternNode.OneOf;
import io.headgate.sql.value.regex.PatternNode.Repetition;
import io.headgate.sql.value.regex.PatternNode.Sequence;
import io.headgate.sql.value.regex.RegexOptions.Flavor;
import io.headgate.sql.value.text.CodePointSet;
import io.headgate.sql.value.text.LocaleCharacters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Parses a regular expression of any flavor, as section 9.7.3 of PostgreSQL's manual defines them. */
final class PatternParser {
    /** The largest number in a bound, as in PostgreSQL. */
    private static final int MAX_BOUND = 255;

    private static final CodePointSet NOT_NEWLINE =
            CodePointSet.ofRanges("\n\n").complement();

    /** A parsed pattern. Its options include those that are embedded in it. */
    record Result(PatternNode root, RegexOptions options, int groupCount, List<Lookaround> lookarounds, int setSize) {}

    private record Quantifier(int min, int max, Greediness greediness) {}

    private final PatternScanner in;
    private final RegexOptions options;
    private final PatternCharacters characters;
    private final boolean isAdvanced;
    private final boolean isBasic;
    private final Map<Integer, Group> closedGroups = new HashMap<>();
    private final List<Lookaround> lookarounds = new ArrayList<>();
    private int groupCount;
    private int depth;
    private int lookaroundDepth;

    private PatternParser(PatternScanner in, RegexOptions options, LocaleCharacters locale) {
        this.in = in;
        this.options = options;
        characters = new PatternCharacters(locale, options.ignoresCase());
        isAdvanced = options.flavor() == Flavor.ADVANCED;
        isBasic = options.flavor() == Flavor.BASIC;
    }

    static Result parse(String pattern, RegexOptions given, LocaleCharacters locale) {
        var in = new PatternScanner(pattern);
        RegexOptions options = prefixes(in, given);
        var parser = new PatternParser(in, options, locale);
        PatternNode root = options.flavor() == Flavor.LITERAL ? parser.literalText() : parser.alternation();
        if (in.peek() != PatternScanner.END) {
            throw unbalanced();
        }
        return new Result(root, options, parser.groupCount, List.copyOf(parser.lookarounds), parser.characters.size());
    }

    /** Applies a director such as {@code ***=}, and embedded options such as {@code (?i)}. */
    private static RegexOptions prefixes(PatternScanner in, RegexOptions given) {
        if (given.flavor() == Flavor.LITERAL) {
            if (given.isExpanded() || given.stopsAtNewline() || given.anchorsAtNewline()) {
                throw PatternScanner.invalid("invalid argument to regex function");
            }
            return given;
        }
        if (in.accept("***=")) {
            return given.withFlavor(Flavor.LITERAL);
        }
        RegexOptions options = in.accept("***:") ? given.withFlavor(Flavor.ADVANCED) : given;
        int start = in.index();
        if (options.flavor() != Flavor.ADVANCED || !in.accept("(?") || !Character.isLetter(in.peek())) {
            in.moveTo(start);
            return options;
        }
        while (!in.accept(")")) {
            options = options.with(in.next()).orElseThrow(() -> PatternScanner.invalid("invalid embedded option"));
        }
        return options;
    }

    private PatternNode literalText() {
        var items = new ArrayList<PatternNode>();
        while (in.peek() != PatternScanner.END) {
            items.add(literal(in.next()));
        }
        return new Sequence(items);
    }

    private PatternNode alternation() {
        var branches = new ArrayList<PatternNode>();
        do {
            branches.add(branch());
        } while (!isBasic && in.accept("|"));
        return branches.size() == 1 ? branches.getFirst() : new Alternation(branches);
    }

    private PatternNode branch() {
        var items = new ArrayList<PatternNode>();
        for (skipIgnored(); !seesEndOfBranch(); skipIgnored()) {
            PatternNode atom = isBasic ? basicAtom(items.isEmpty()) : extendedAtom();
            items.add(atom instanceof Constraint ? atom : quantified(atom));
        }
        return new Sequence(items);
    }

    private boolean seesEndOfBranch() {
        if (in.peek() == PatternScanner.END) {
            return true;
        }
        // In an extended expression, a closing parenthesis without an opening one is an ordinary character.
        return isBasic ? in.sees("\\)") : in.sees("|") || (in.sees(")") && (isAdvanced || depth > 0));
    }

    private PatternNode extendedAtom() {
        if (quantifier().isPresent()) {
            throw misplacedQuantifier();
        }
        int next = in.next();
        return switch (next) {
            case '(' -> isAdvanced && in.accept("?") ? specialGroup() : group();
            case '^' -> lineStart();
            case '$' -> lineEnd();
            case '\\' -> isAdvanced ? advancedEscape() : escapedLiteral();
            default -> commonAtom(next);
        };
    }

    /** Parses an atom of a basic expression, in which {@code ^}, {@code $} and {@code *} depend on their place. */
    private PatternNode basicAtom(boolean isFirst) {
        int next = in.next();
        if (next == '^' && isFirst) {
            return lineStart();
        }
        if (next == '$') {
            skipIgnored();
            return seesEndOfBranch() ? lineEnd() : literal(next);
        }
        return next == '\\' ? basicEscape() : commonAtom(next);
    }

    private PatternNode commonAtom(int first) {
        if (first == '.') {
            return new OneOf(options.stopsAtNewline() ? NOT_NEWLINE : CodePointSet.ALL);
        }
        if (first != '[') {
            return literal(first);
        }
        if (in.accept("[:<:]]")) {
            return wordEdge(Anchor.WORD_START);
        }
        return in.accept("[:>:]]")
                ? wordEdge(Anchor.WORD_END)
                : new OneOf(new BracketParser(in, options, characters, groupCount).parse());
    }

    private PatternNode basicEscape() {
        if (in.sees("{")) {
            throw misplacedQuantifier();
        }
        if (in.accept("(")) {
            return group();
        }
        if (in.sees("<") || in.sees(">")) {
            return wordEdge(in.next() == '<' ? Anchor.WORD_START : Anchor.WORD_END);
        }
        return in.seesDigit() && !in.sees("0") ? backReference(in.next() - '0') : escapedLiteral();
    }

    /** Rejects a following asterisk, which a basic expression would take for an ordinary character. */
    private Anchor wordEdge(Anchor anchor) {
        skipIgnored();
        if (in.sees("*")) {
            throw misplacedQuantifier();
        }
        return anchor;
    }

    private PatternNode advancedEscape() {
        Anchor anchor = switch (in.peek()) {
            case 'A' -> Anchor.TEXT_START;
            case 'Z' -> Anchor.TEXT_END;
            case 'm' -> Anchor.WORD_START;
            case 'M' -> Anchor.WORD_END;
            case 'y' -> Anchor.WORD_BOUNDARY;
            case 'Y' -> Anchor.NO_WORD_BOUNDARY;
            default -> null;
        };
        if (anchor != null) {
            in.next();
            return anchor;
        }
        OptionalInt number = in.backReference(groupCount);
        if (number.isPresent()) {
            return backReference(number.getAsInt());
        }
        return in.classEscape(characters).map(OneOf::new).orElseGet(() -> literal(in.characterEscape()));
    }

    private PatternNode escapedLiteral() {
        if (in.peek() == PatternScanner.END) {
            throw PatternScanner.invalidEscape();
        }
        return literal(in.next());
    }

    private OneOf literal(int character) {
        return new OneOf(characters.single(character));
    }

    private Anchor lineStart() {
        return options.anchorsAtNewline() ? Anchor.LINE_START : Anchor.TEXT_START;
    }

    private Anchor lineEnd() {
        return options.anchorsAtNewline() ? Anchor.LINE_END : Anchor.TEXT_END;
    }

    private PatternNode backReference(int number) {
        Group group = closedGroups.get(number);
        if (group == null || lookaroundDepth > 0) {
            throw PatternScanner.invalid("invalid backreference number");
        }
        return new BackReference(group, 1, 1, Greediness.NONE);
    }

    /** Parses what follows an opening parenthesis. Parentheses in a lookaround constraint do not capture. */
    private PatternNode group() {
        if (lookaroundDepth > 0) {
            return parenthesized();
        }
        int number = ++groupCount;
        var group = new Group(number, parenthesized());
        closedGroups.put(number, group);
        return group;
    }

    /** Parses what follows {@code (?}. */
    private PatternNode specialGroup() {
        if (in.accept(":")) {
            return parenthesized();
        }
        boolean isAhead = !in.accept("<");
        boolean isNegated = in.accept("!");
        if (!isNegated && !in.accept("=")) {
            throw misplacedQuantifier();
        }
        lookaroundDepth++;
        PatternNode body = parenthesized();
        lookaroundDepth--;
        lookarounds.add(new Lookaround(lookarounds.size(), body, isAhead, isNegated));
        return lookarounds.getLast();
    }

    private PatternNode parenthesized() {
        if (++depth > SqlLimits.MAX_DEPTH) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "regular expression is nested more than " + SqlLimits.MAX_DEPTH + " levels deep");
        }
        PatternNode body = alternation();
        depth--;
        if (!in.accept(isBasic ? "\\)" : ")")) {
            throw unbalanced();
        }
        return body;
    }

    private PatternNode quantified(PatternNode atom) {
        skipIgnored();
        Quantifier times = quantifier().orElse(null);
        if (times == null) {
            return atom;
        }
        skipIgnored();
        if (quantifier().isPresent()) {
            throw misplacedQuantifier();
        }
        if (times.max() == 0) {
            return PatternNode.EMPTY;
        }
        return atom instanceof BackReference reference
                ? new BackReference(reference.group(), times.min(), times.max(), times.greediness())
                : new Repetition(atom, times.min(), times.max(), times.greediness());
    }

    private Optional<Quantifier> quantifier() {
        if (in.accept("*")) {
            return Optional.of(new Quantifier(0, PatternNode.UNBOUNDED, greediness()));
        }
        if (isBasic) {
            return in.accept("\\{") ? Optional.of(bound()) : Optional.empty();
        }
        if (in.accept("+")) {
            return Optional.of(new Quantifier(1, PatternNode.UNBOUNDED, greediness()));
        }
        if (in.accept("?")) {
            return Optional.of(new Quantifier(0, 1, greediness()));
        }
        int start = in.index();
        if (in.accept("{")) {
            skipSpace();
            if (in.seesDigit()) {
                return Optional.of(bound());
            }
        }
        in.moveTo(start);
        return Optional.empty();
    }

    private Quantifier bound() {
        int min = boundNumber(0);
        boolean isRange = in.accept(",");
        int max = isRange ? boundNumber(PatternNode.UNBOUNDED) : min;
        if (in.peek() == PatternScanner.END) {
            throw PatternScanner.invalid("braces {} not balanced");
        }
        if (min > max || !in.accept(isBasic ? "\\}" : "}")) {
            throw invalidCount();
        }
        Greediness greediness = greediness();
        return new Quantifier(min, max, isRange ? greediness : Greediness.NONE);
    }

    private int boundNumber(int ifMissing) {
        skipSpace();
        int number = in.seesDigit() ? 0 : ifMissing;
        for (; in.seesDigit(); skipSpace()) {
            number = number * 10 + in.next() - '0';
            if (number > MAX_BOUND) {
                throw invalidCount();
            }
        }
        return number;
    }

    private Greediness greediness() {
        return isAdvanced && in.accept("?") ? Greediness.SHORTEST : Greediness.LONGEST;
    }

    private void skipIgnored() {
        for (skipSpace(); isAdvanced && in.accept("(?#"); skipSpace()) {
            in.until(")");
        }
    }

    private void skipSpace() {
        while (options.isExpanded() && in.peek() != PatternScanner.END) {
            if (in.accept("#")) {
                in.until("\n");
            } else if (characters.isSpace(in.peek())) {
                in.next();
            } else {
                return;
            }
        }
    }

    private static SqlException unbalanced() {
        return PatternScanner.invalid("parentheses () not balanced");
    }

    private static SqlException misplacedQuantifier() {
        return PatternScanner.invalid("quantifier operand invalid");
    }

    private static SqlException invalidCount() {
        return PatternScanner.invalid("invalid repetition count(s)");
    }
}
