package io.headgate.sql.bind.typing;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.CallTypes;
import io.headgate.sql.function.CastSignature;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.PlanVariable;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Converts expressions to other types. */
public final class CastBuilder {
    private static final int NO_MODIFIER = ValueCodec.NO_MODIFIER;

    private final FunctionTable functions;
    private final CastRules rules;
    private final UntypedValues untyped;

    public CastBuilder(FunctionTable functions, UntypedValues untyped) {
        this.functions = functions;
        this.untyped = untyped;
        rules = new CastRules(functions);
    }

    public CastRules rules() {
        return rules;
    }

    public static DataType requireSupported(DataType type) {
        if (!type.isSupported()) {
            throw SqlException.unsupported("type " + type);
        }
        return type;
    }

    /** Applies {@code CAST}. */
    public Expr explicit(Expr value, DataType type, int modifier) {
        return relabel(convert(value, type, modifier, CastSignature.Context.EXPLICIT), modifier);
    }

    /** Declares a modifier that the value is known to meet, or none. */
    public Expr relabel(Expr value, int modifier) {
        return modifier == value.modifier()
                ? value
                : new Expr.Cast(value, value.type(), modifier, Expr.Cast.Method.RELABEL, Expr.Notation.EXPLICIT_CAST);
    }

    public Expr implicit(Expr value, DataType type) {
        return convert(value, type, NO_MODIFIER, CastSignature.Context.IMPLICIT);
    }

    /**
     * Applies an assignment cast.
     *
     * @param mismatch the message if there is none, as in {@code column "a" is of type date}
     */
    public Expr assign(Expr value, DataType type, int modifier, Supplier<String> mismatch) {
        if (!rules.canCast(value.type(), type, CastSignature.Context.ASSIGNMENT)) {
            throw new SqlException(SqlState.DATATYPE_MISMATCH, mismatch.get());
        }
        return convert(value, type, modifier, CastSignature.Context.ASSIGNMENT);
    }

    /** Converts the argument of a construct such as {@code WHERE} or {@code LIMIT} to the type that it needs. */
    public Expr argument(Expr value, DataType type, String construct) {
        return assign(
                value,
                type,
                NO_MODIFIER,
                () -> "argument of " + construct + " must be type " + type + ", not type " + value.type());
    }

    /** Makes a value text if nothing else has given it a type. */
    public Expr typed(Expr value) {
        return value.type() == Types.UNKNOWN ? implicit(value, Types.TEXT) : value;
    }

    /** Returns the type of a construct with alternatives, such as {@code CASE} or {@code UNION}. */
    private DataType commonType(List<? extends Expr> alternatives, String construct) {
        DataType common = Types.UNKNOWN;
        for (Expr alternative : alternatives) {
            DataType type = alternative.type();
            if (type != Types.UNKNOWN && common != Types.UNKNOWN && type.category() != common.category()) {
                throw new SqlException(
                        SqlState.DATATYPE_MISMATCH,
                        construct + " types " + common + " and " + type + " cannot be matched");
            }
            common = rules.wider(common, type);
        }
        return common == Types.UNKNOWN ? Types.TEXT : common;
    }

    /** Converts an alternative to the {@link #commonType}. */
    public Expr toCommon(Expr value, DataType common, String construct) {
        if (!rules.isImplicit(value.type(), common)) {
            throw new SqlException(
                    SqlState.CANNOT_COERCE, construct + " could not convert type " + value.type() + " to " + common);
        }
        return implicit(value, common);
    }

    /** Converts alternatives, of which there is at least one, to their common type. */
    public List<Expr> unify(List<Expr> alternatives, String construct) {
        DataType common = commonType(alternatives, construct);
        return Exprs.map(alternatives, each -> toCommon(each, common, construct));
    }

    /** Returns the type of unified alternatives. That of anonymous rows has fields only if they agree on them. */
    public static DataType typeOf(List<? extends Expr> alternatives) {
        DataType first = alternatives.getFirst().type();
        if (!first.isSame(Types.RECORD)) {
            return first;
        }
        List<DataType> rows = alternatives.stream()
                .filter(each -> !(each instanceof Expr.Constant))
                .map(Expr::type)
                .toList();
        boolean agree =
                rows.stream().allMatch(row -> FunctionResolver.areSame(fieldTypes(row), fieldTypes(rows.getFirst())));
        return agree && !rows.isEmpty() ? rows.getFirst() : Types.RECORD;
    }

    private static List<DataType> fieldTypes(DataType row) {
        return row.fields().stream().map(DataType.Field::type).toList();
    }

    /** Returns the modifier that all alternatives of one type share, if they do. */
    public static int commonModifier(List<? extends Expr> alternatives) {
        int first = alternatives.getFirst().modifier();
        return alternatives.stream().allMatch(each -> each.modifier() == first) ? first : NO_MODIFIER;
    }

    private Expr convert(Expr value, DataType type, int modifier, CastSignature.Context context) {
        Expr converted = value.type().isSame(type) ? value : changeType(value, type, modifier, context);
        if (modifier == NO_MODIFIER || modifier == converted.modifier()) {
            return converted;
        }
        if (type.isArray()) {
            return eachElement(converted, type, modifier, context);
        }
        return new Expr.Cast(converted, type, modifier, Expr.Cast.Method.MODIFIER, notation(context));
    }

    private Expr changeType(Expr value, DataType type, int modifier, CastSignature.Context context) {
        DataType source = value.type();
        if (!rules.canCast(source, type, context)) {
            throw cannotCast(source, type);
        }
        requireSupported(type);
        if (source == Types.UNKNOWN) {
            return untyped.resolve(value, type, modifier);
        }
        if (CastRules.isRowConversion(source, type)) {
            return type.isSame(Types.RECORD) ? value : toComposite(value, type, context);
        }
        return switch (rules.path(source, type, context)) {
            case NONE -> value; // An array of rows, as record[].
            case RELABEL -> new Expr.Cast(value, type, NO_MODIFIER, Expr.Cast.Method.RELABEL, notation(context));
            case TEXT_FORMAT ->
                new Expr.Cast(value, type, NO_MODIFIER, Expr.Cast.Method.TEXT_FORMAT, notation(context));
            case ELEMENTS -> eachElement(value, type, modifier, context);
            case FUNCTION -> byFunction(value, type, modifier, context);
        };
    }

    private Expr byFunction(Expr value, DataType type, int modifier, CastSignature.Context context) {
        FunctionSignature function = Objects.requireNonNull(
                functions.cast(value.type(), type).orElseThrow().function());
        FunctionBody body = functions
                .body(function)
                .orElseThrow(() -> SqlException.unsupported("a cast from " + value.type() + " to " + type));
        // The cast from smallint to an object identifier type is the function to integer.
        DataType result = function.result() == Types.INT4 ? Types.INT4 : type;
        // The cast from an integer to bit keeps the rightmost bits, so it needs the length.
        List<Expr> arguments =
                type == Types.BIT ? List.of(value, new Expr.Constant(Types.INT4, modifier)) : List.of(value);
        var types = new CallTypes(FunctionResolver.types(arguments), result, /* isVariadicArray= */ false);
        Expr.Notation notation = result.isSame(type) ? notation(context) : Expr.Notation.IMPLICIT_CAST;
        return convert(new Expr.Call(function, body, arguments, types, notation, ""), type, NO_MODIFIER, context);
    }

    private Expr eachElement(Expr array, DataType type, int modifier, CastSignature.Context context) {
        var element = new PlanVariable("element", array.type().element(), array.modifier());
        return new Expr.ArrayMap(array, element, convert(element, type.element(), modifier, context), type, modifier);
    }

    private Expr toComposite(Expr record, DataType type, CastSignature.Context context) {
        List<DataType.Field> fields = type.fields();
        if (!(record instanceof Expr.RowOf row)) {
            throw cannotCast(record.type(), type);
        }
        if (row.fields().size() != fields.size()) {
            throw cannotCast(record.type(), type)
                    .withDetail("The row has " + row.fields().size() + " fields (expected: " + fields.size() + ").");
        }
        var converted = new ArrayList<Expr>();
        for (int i = 0; i < fields.size(); i++) {
            converted.add(convert(
                    row.fields().get(i), fields.get(i).type(), fields.get(i).modifier(), context));
        }
        return new Expr.RowOf(converted, type);
    }

    private static Expr.Notation notation(CastSignature.Context context) {
        return context == CastSignature.Context.EXPLICIT ? Expr.Notation.EXPLICIT_CAST : Expr.Notation.IMPLICIT_CAST;
    }

    private static SqlException cannotCast(DataType source, DataType target) {
        return new SqlException(SqlState.CANNOT_COERCE, "cannot cast type " + source + " to " + target);
    }
}
