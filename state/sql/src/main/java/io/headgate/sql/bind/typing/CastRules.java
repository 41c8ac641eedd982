package io.headgate.sql.bind.typing;

import io.headgate.sql.catalog.LegacyJson;
import io.headgate.sql.function.CastSignature;
import io.headgate.sql.function.FunctionTable;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.List;
import java.util.Optional;

/** Decides which casts exist, from types alone. Immutable. */
public final class CastRules {
    /** The ways to get from one type to another. */
    enum Path {
        NONE,
        RELABEL,
        FUNCTION,
        TEXT_FORMAT,
        ELEMENTS
    }

    static final char STRING_CATEGORY = 'S';

    private final FunctionTable functions;

    public CastRules(FunctionTable functions) {
        this.functions = functions;
    }

    public boolean canCast(DataType source, DataType target, CastSignature.Context context) {
        return source == Types.UNKNOWN
                || isRowConversion(source, target)
                || (isRecordArray(target)
                        && source.isArray()
                        && source.element().isRow())
                || path(source, target, context) != Path.NONE;
    }

    boolean isImplicit(DataType source, DataType target) {
        return canCast(source, target, CastSignature.Context.IMPLICIT);
    }

    /** Returns whether {@code target(source)} is a cast, given that no function has that signature. */
    public boolean isFunctionStyleCast(DataType source, DataType target) {
        Path path = path(source, target, CastSignature.Context.EXPLICIT);
        return path == Path.RELABEL
                || (path == Path.TEXT_FORMAT && !(source.isRow() && target.category() == STRING_CATEGORY));
    }

    /**
     * Returns the type that alternatives resolve to, {@code unknown} if none has a type, or empty if they are
     * of different categories. Not every alternative need have a cast to the result.
     */
    Optional<DataType> commonType(List<DataType> types) {
        DataType common = Types.UNKNOWN;
        for (DataType type : types) {
            if (type != Types.UNKNOWN && common != Types.UNKNOWN && type.category() != common.category()) {
                return Optional.empty();
            }
            common = wider(common, type);
        }
        return Optional.of(common);
    }

    /** Returns the type to which all alternatives have an implicit cast, if the rules find one. */
    public Optional<DataType> reachableCommonType(List<DataType> types) {
        return commonType(types)
                .map(common -> common == Types.UNKNOWN ? Types.TEXT : common)
                .filter(common -> types.stream().allMatch(type -> isImplicit(type, common)));
    }

    /** Chooses between the common type so far and the next alternative, which is of the same category. */
    DataType wider(DataType current, DataType next) {
        if (current == Types.UNKNOWN) {
            return next;
        }
        if (next == Types.UNKNOWN
                || next.isSame(current)
                || current.definition().isPreferred()) {
            return current;
        }
        return isImplicit(current, next) && !isImplicit(next, current) ? next : current;
    }

    Path path(DataType source, DataType target, CastSignature.Context context) {
        if (source.isSame(target)) {
            return Path.RELABEL;
        }
        if (source == LegacyJson.TYPE && target == Types.JSONB) {
            return Path.TEXT_FORMAT;
        }
        CastSignature declared = functions.cast(source, target).orElse(null);
        if (declared != null) {
            return declared.context().compareTo(context) > 0
                    ? Path.NONE
                    : switch (declared.method()) {
                        case FUNCTION -> Path.FUNCTION;
                        case RELABEL -> Path.RELABEL;
                        case TEXT_FORMAT -> Path.TEXT_FORMAT;
                    };
        }
        if (source.isArray()
                && target.isArray()
                && !isVector(target)
                && path(source.element(), target.element(), context) != Path.NONE) {
            return Path.ELEMENTS;
        }
        boolean isThroughText = (context != CastSignature.Context.IMPLICIT && target.category() == STRING_CATEGORY)
                || (context == CastSignature.Context.EXPLICIT && source.category() == STRING_CATEGORY);
        return isThroughText ? Path.TEXT_FORMAT : Path.NONE;
    }

    /** Returns whether one type is {@code record} and the other any row type. */
    static boolean isRowConversion(DataType source, DataType target) {
        return source.isRow() && target.isRow() && (source.isSame(Types.RECORD) || target.isSame(Types.RECORD));
    }

    static boolean isRecordArray(DataType type) {
        return type.isArray() && type.element().isSame(Types.RECORD);
    }

    private static boolean isVector(DataType type) {
        return type == Types.INT2VECTOR || type == Types.OIDVECTOR;
    }
}
