package io.headgate.sql.ddl;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.StoredKind;
import io.headgate.sql.syntax.tree.IndexElement;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The supported access methods of indexes, with the definitions that PostgreSQL accepts for each. */
enum IndexMethod {
    BTREE,
    HASH,
    GIN,
    BRIN;

    private static final Set<String> TEXT_CLASSES =
            Set.of("text_ops", "varchar_ops", "text_pattern_ops", "varchar_pattern_ops");

    static IndexMethod named(String name) {
        return switch (name) {
            case "btree" -> BTREE;
            case "hash" -> HASH;
            case "gin" -> GIN;
            case "brin" -> BRIN;
            case "gist", "spgist" -> throw SqlException.unsupported("index access method \"" + name + "\"");
            default ->
                throw new SqlException(SqlState.UNDEFINED_OBJECT, "access method \"" + name + "\" does not exist");
        };
    }

    StorageParameters parameters() {
        return StorageParameters.valueOf(name());
    }

    void checkFeatures(SchemaStatement.CreateIndex create) {
        if (this != BTREE
                && (create.unique()
                        || !create.include().isEmpty()
                        || create.keys().stream().anyMatch(IndexElement::explicitOrder))) {
            throw SqlException.unsupported("UNIQUE, INCLUDE or an order with " + describe());
        }
        if (this == HASH && create.keys().size() > 1) {
            throw SqlException.unsupported("a hash index on several columns");
        }
    }

    /**
     * Checks that a key of a type can have an operator class, and returns its name, or null for the type's default.
     * In locale C, all classes of a type order alike.
     */
    @Nullable
    String operatorClass(@Nullable String name, DataType type) {
        String standard = defaultClass(type);
        if (name == null && standard == null) {
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT,
                    "data type " + type + " has no default operator class for " + describe());
        }
        if (name == null || name.equals(standard)) {
            return null;
        }
        boolean isOrdinary = this == BTREE || this == HASH;
        boolean fits;
        if (isOrdinary && TEXT_CLASSES.contains(name)) {
            fits = isText(type);
        } else if (isOrdinary && name.equals("bpchar_pattern_ops") && !isText(type)) {
            fits = type.isSame(Types.BPCHAR);
        } else if (this == GIN && name.equals("jsonb_path_ops")) {
            fits = type.isSame(Types.JSONB);
        } else {
            throw SqlException.unsupported("operator class \"" + name + "\" for type " + type);
        }
        if (!fits) {
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH, "operator class \"" + name + "\" does not accept data type " + type);
        }
        return name;
    }

    private @Nullable String defaultClass(DataType type) {
        if (type.isArray() && !type.element().codec().isOrdered()) {
            throw SqlException.unsupported("an index on type " + type);
        }
        if (type.isSame(Types.UNKNOWN) || (!type.isRow() && StoredKind.of(type) == StoredKind.JSON)) {
            return null;
        }
        String family = type.isArray() ? "array" : type.isEnum() ? "enum" : isText(type) ? "text" : type.name();
        return switch (this) {
            case BTREE, HASH -> type.codec().isOrdered() ? family + "_ops" : null;
            case GIN -> type.isArray() || type.isSame(Types.JSONB) ? family + "_ops" : null;
            case BRIN -> Set.of("array", "enum", "bool", "jsonb").contains(family) ? null : family + "_minmax_ops";
        };
    }

    private static boolean isText(DataType type) {
        return type.isSame(Types.TEXT) || type.isSame(Types.VARCHAR);
    }

    private String describe() {
        return "access method \"" + name().toLowerCase(Locale.ROOT) + "\"";
    }
}
