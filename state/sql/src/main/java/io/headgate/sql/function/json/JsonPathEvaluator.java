package io.headgate.sql.function.json;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.datetime.StrictDateTimes;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.json.JsonItem.Kind;
import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonLimits;
import io.headgate.sql.value.json.JsonPath;
import io.headgate.sql.value.json.JsonPath.Anchor;
import io.headgate.sql.value.json.JsonPath.Calculation;
import io.headgate.sql.value.json.JsonPath.Chain;
import io.headgate.sql.value.json.JsonPath.Condition;
import io.headgate.sql.value.json.JsonPath.Constant;
import io.headgate.sql.value.json.JsonPath.Descendants;
import io.headgate.sql.value.json.JsonPath.Filter;
import io.headgate.sql.value.json.JsonPath.MemberKey;
import io.headgate.sql.value.json.JsonPath.Method;
import io.headgate.sql.value.json.JsonPath.Operator;
import io.headgate.sql.value.json.JsonPath.Range;
import io.headgate.sql.value.json.JsonPath.Signed;
import io.headgate.sql.value.json.JsonPath.Step;
import io.headgate.sql.value.json.JsonPath.Subscripts;
import io.headgate.sql.value.json.JsonPath.Term;
import io.headgate.sql.value.json.JsonPath.ToDateTime;
import io.headgate.sql.value.json.JsonPath.Variable;
import io.headgate.sql.value.json.JsonPath.Wildcard;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbNull;
import io.headgate.sql.value.json.JsonbValue.JsonbNumber;
import io.headgate.sql.value.json.JsonbValue.JsonbObject;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the terms and steps of a {@code jsonpath} on one document. Confined to one call.
 *
 * <p>Each item passes through all remaining steps before the next one is produced. That order is visible: a test for
 * existence in lax mode stops at the first item, and a silent query keeps the items that precede an error.
 */
final class JsonPathEvaluator {
    /** Receives items, and returns false to stop the evaluation. */
    private interface Sink {
        boolean accept(JsonbValue item);
    }

    /**
     * The surroundings of a term.
     *
     * @param current the value of {@code @}
     * @param lastIndex the value of {@code last}
     * @param isLenient whether a missing member or element yields nothing instead of an error
     * @param isSilent whether an error of the path will be suppressed
     * @param origin the value that the items are part of
     */
    record Scope(JsonbValue current, int lastIndex, boolean isLenient, boolean isSilent, JsonbObjectIds origin) {
        Scope at(JsonbValue item) {
            return new Scope(item, lastIndex, isLenient, isSilent, origin);
        }

        Scope withLastIndex(int index) {
            return new Scope(current, index, isLenient, isSilent, origin);
        }

        Scope lenient() {
            return new Scope(current, lastIndex, /* isLenient= */ true, isSilent, origin);
        }

        Scope silent() {
            return new Scope(current, lastIndex, isLenient, /* isSilent= */ true, origin);
        }

        Scope within(JsonbObjectIds value) {
            return new Scope(current, lastIndex, isLenient, isSilent, value);
        }
    }

    private final JsonbValue document;
    private final @Nullable JsonbValue variables;
    private final boolean isStrict;
    private final ValueContext context;
    private final JsonPathConditions conditions;
    private final Scope top;
    private int nextOrigin;

    JsonPathEvaluator(
            JsonbValue document,
            @Nullable JsonbValue variables,
            boolean isStrict,
            boolean isSilent,
            boolean usesTimeZone,
            ValueContext context) {
        this.document = document;
        this.variables = variables;
        this.isStrict = isStrict;
        this.context = context;
        conditions = new JsonPathConditions(this, isStrict, usesTimeZone, context);
        top = new Scope(document, -1, !isStrict, isSilent, new JsonbObjectIds(document, 0));
        nextOrigin = variables == null ? 1 : 2;
    }

    /** Returns whether an error is one that a condition turns into unknown, and that a silent call suppresses. */
    static boolean isPathError(SqlException error) {
        return error.state().code().startsWith("22");
    }

    void collect(Term term, List<JsonbValue> items) {
        evaluate(
                term,
                top,
                item -> add(item instanceof JsonbValue.JsonbDateTime moment ? moment.asString() : item, items));
    }

    boolean exists(Term term) {
        return exists(term, top);
    }

    boolean exists(Term term, Scope scope) {
        if (isStrict) {
            return !items(term, scope).isEmpty();
        }
        if (term instanceof Signed signed) {
            return operands(signed.operand(), scope).stream().anyMatch(JsonbNumber.class::isInstance);
        }
        return !evaluate(term, scope, _ -> false);
    }

    List<JsonbValue> items(Term term, Scope scope) {
        var items = new ArrayList<JsonbValue>();
        evaluate(term, scope, item -> add(item, items));
        return items;
    }

    /** Returns the items of a term, in lax mode with the elements of arrays in place of the arrays. */
    List<JsonbValue> operands(Term term, Scope scope) {
        var items = new ArrayList<JsonbValue>();
        evaluate(term, scope, item -> unwrap(item, each -> add(each, items)));
        return items;
    }

    private static boolean add(JsonbValue item, List<JsonbValue> items) {
        JsonLimits.checkHeap(64L * items.size());
        return items.add(item);
    }

    private boolean evaluate(Term term, Scope scope, Sink sink) {
        return switch (term) {
            case Anchor.ROOT -> sink.accept(document);
            case Anchor.CURRENT -> sink.accept(scope.current());
            case Anchor.LAST -> sink.accept(JsonPathNumbers.of(scope.lastIndex()));
            case Constant(JsonbValue value) -> sink.accept(value);
            case Variable(String name) -> sink.accept(variable(name));
            case Chain(Term head, List<Step> steps) ->
                evaluate(head, scope, item -> follow(item, steps, scopeAfter(head, scope), sink));
            case Signed(Operator sign, Term operand) ->
                each(operands(operand, scope), item -> sink.accept(JsonPathNumbers.signed(sign, item)));
            case Calculation(Operator operator, Term left, Term right) ->
                sink.accept(JsonPathNumbers.calculate(operator, operands(left, scope), operands(right, scope)));
            case Condition condition ->
                sink.accept(conditions.test(condition, scope.silent()).item());
        };
    }

    /** The operators have no variables, and PostgreSQL takes each for null there. */
    private JsonbValue variable(String name) {
        JsonbValue value = variables == null ? JsonbNull.INSTANCE : variables.member(name);
        if (value == null) {
            throw new SqlException(SqlState.UNDEFINED_OBJECT, "could not find jsonpath variable \"" + name + "\"");
        }
        return value;
    }

    private Scope scopeAfter(Term head, Scope scope) {
        if (head instanceof Variable && variables != null) {
            return scope.within(new JsonbObjectIds(variables, 1));
        }
        return head == Anchor.ROOT ? scope.within(top.origin()) : scope;
    }

    private boolean follow(JsonbValue item, List<Step> steps, Scope scope, Sink sink) {
        if (steps.isEmpty()) {
            return sink.accept(item);
        }
        context.checkCancelled();
        List<Step> rest = steps.subList(1, steps.size());
        Sink next = each -> follow(each, rest, scope, sink);
        return switch (steps.getFirst()) {
            case MemberKey(String name) -> unwrap(item, each -> member(each, name, scope, next));
            case Wildcard.MEMBERS -> unwrap(item, each -> members(each, scope, next));
            case Wildcard.ELEMENTS -> !isIndexable(item, scope) || each(wrap(item), next);
            case Subscripts(List<Range> ranges) -> !isIndexable(item, scope) || select(wrap(item), ranges, scope, next);
            case Descendants levels ->
                descendants(item, levels, scope, each -> follow(each, rest, scope.lenient(), sink));
            case Filter(Condition condition) ->
                unwrap(item, each -> !passes(each, condition, scope) || next.accept(each));
            case Method.TYPE -> next.accept(new JsonbString(typeName(item)));
            case Method.SIZE ->
                !isIndexable(item, scope)
                        || next.accept(JsonPathNumbers.of(wrap(item).size()));
            case Method.KEYVALUE -> unwrap(item, each -> keyValues(each, rest, scope, sink));
            case Method method -> unwrap(item, each -> next.accept(JsonPathNumbers.apply(method, each, context)));
            case ToDateTime(var template) -> unwrap(item, each -> next.accept(toDateTime(each, template)));
        };
    }

    private static String typeName(JsonbValue item) {
        return item instanceof JsonbValue.JsonbDateTime(var value)
                ? value.kind().sqlName()
                : item.kind().typeName();
    }

    private JsonbValue toDateTime(JsonbValue item, @Nullable String template) {
        if (!(item instanceof JsonbString(String text))) {
            throw new SqlException(
                    SqlState.INVALID_ARGUMENT_FOR_SQL_JSON_DATETIME_FUNCTION,
                    "jsonpath method .datetime() needs a string");
        }
        return new JsonbValue.JsonbDateTime(
                template == null
                        ? StrictDateTimes.parse(text, context)
                        : StrictDateTimes.parse(text, template, context));
    }

    private boolean passes(JsonbValue item, Condition condition, Scope scope) {
        return conditions.test(condition, scope.at(item).silent()) == JsonPathConditions.Truth.TRUE;
    }

    private static boolean member(JsonbValue item, String key, Scope scope, Sink next) {
        JsonbValue value = item.member(key);
        if (value == null && !scope.isLenient()) {
            throw new SqlException(
                    SqlState.SQL_JSON_MEMBER_NOT_FOUND, "JSON object does not contain key \"" + key + "\"");
        }
        return value == null || next.accept(value);
    }

    private boolean members(JsonbValue item, Scope scope, Sink next) {
        if (item.kind() != Kind.OBJECT && !scope.isLenient()) {
            throw new SqlException(SqlState.SQL_JSON_OBJECT_NOT_FOUND, "jsonpath accessor .* needs an object");
        }
        return each(item.members().stream().map(Member::value).toList(), next);
    }

    private boolean isIndexable(JsonbValue item, Scope scope) {
        if (item.kind() != Kind.ARRAY && !scope.isLenient()) {
            throw new SqlException(SqlState.SQL_JSON_ARRAY_NOT_FOUND, "jsonpath accessor or method needs an array");
        }
        return item.kind() == Kind.ARRAY || !isStrict;
    }

    private boolean select(List<JsonbValue> elements, List<Range> ranges, Scope scope, Sink next) {
        int last = elements.size() - 1;
        Scope inner = scope.withLastIndex(last);
        for (Range range : ranges) {
            int from = JsonPathNumbers.subscript(items(range.from(), inner));
            int to = range.to() == null ? from : JsonPathNumbers.subscript(items(range.to(), inner));
            if (!scope.isLenient() && (from < 0 || from > to || to > last)) {
                throw new SqlException(
                        SqlState.INVALID_SQL_JSON_SUBSCRIPT, "jsonpath array subscript is out of bounds");
            }
            int start = Math.max(from, 0);
            int end = Math.min(to, last) + 1;
            if (start < end && !each(elements.subList(start, end), next)) {
                return false;
            }
        }
        return true;
    }

    private boolean descendants(JsonbValue item, Descendants levels, Scope scope, Sink next) {
        var found = new ArrayList<JsonbValue>();
        descend(item, 0, levels, found);
        if (!scope.isSilent() || levels.firstLevel() > 0 || item.kind().isScalar()) {
            return each(found, next);
        }
        try {
            if (!next.accept(item)) {
                return false;
            }
        } catch (SqlException e) {
            // After a suppressed error on the container itself, PostgreSQL continues with its content.
            if (!isPathError(e)) {
                throw e;
            }
        }
        return each(found.subList(1, found.size()), next);
    }

    /** Collects in document order. The level {@code last} alone selects the scalars at any depth. */
    private void descend(JsonbValue item, int level, Descendants levels, List<JsonbValue> found) {
        context.checkCancelled();
        boolean wantsLeaves = levels.firstLevel() == JsonPath.LAST_LEVEL && levels.lastLevel() == JsonPath.LAST_LEVEL;
        if (level >= levels.firstLevel()
                || (wantsLeaves && level > 0 && item.kind().isScalar())) {
            found.add(item);
        }
        if (level < levels.lastLevel()) {
            for (JsonbValue element : item.elements()) {
                descend(element, level + 1, levels, found);
            }
            for (Member<JsonbValue> member : item.members()) {
                descend(member.value(), level + 1, levels, found);
            }
        }
    }

    private boolean keyValues(JsonbValue item, List<Step> rest, Scope scope, Sink sink) {
        if (item.kind() != Kind.OBJECT) {
            throw new SqlException(SqlState.SQL_JSON_OBJECT_NOT_FOUND, "jsonpath method .keyvalue() needs an object");
        }
        JsonbValue id = JsonPathNumbers.of(scope.origin().id(item));
        for (Member<JsonbValue> member : item.members()) {
            var pair = new JsonbObject(List.of(
                    new Member<>("id", id),
                    new Member<>("key", new JsonbString(member.key())),
                    new Member<>("value", member.value())));
            if (!follow(pair, rest, scope.within(new JsonbObjectIds(pair, nextOrigin++)), sink)) {
                return false;
            }
        }
        return true;
    }

    private static List<JsonbValue> wrap(JsonbValue item) {
        return item.kind() == Kind.ARRAY ? item.elements() : List.of(item);
    }

    private boolean unwrap(JsonbValue item, Sink sink) {
        return (!isStrict && item.kind() == Kind.ARRAY) ? each(item.elements(), sink) : sink.accept(item);
    }

    private boolean each(List<JsonbValue> items, Sink sink) {
        for (JsonbValue item : items) {
            context.checkCancelled();
            if (!sink.accept(item)) {
                return false;
            }
        }
        return true;
    }
}
