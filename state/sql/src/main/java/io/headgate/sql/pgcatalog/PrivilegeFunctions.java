package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ObjectNames;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions that report privileges. A user may read everything, and either change everything or nothing. */
final class PrivilegeFunctions {
    private static final Set<String> READING = Set.of("select", "usage", "connect", "execute", "member");
    private static final String COLUMN_PRIVILEGES = "select insert update references";

    private PrivilegeFunctions() {}

    static void register(FunctionTableBuilder table) {
        privilege(
                table,
                "has_table_privilege",
                ObjectNames.Kind.RELATION,
                COLUMN_PRIVILEGES + " delete truncate trigger");
        privilege(table, "has_any_column_privilege", ObjectNames.Kind.RELATION, COLUMN_PRIVILEGES);
        CatalogFunctions.define(table, "has_sequence_privilege", PrivilegeFunctions::onSequence);
        privilege(table, "has_schema_privilege", ObjectNames.Kind.SCHEMA, "create usage");
        privilege(table, "has_type_privilege", ObjectNames.Kind.TYPE, "usage");
        privilege(table, "has_function_privilege", ObjectNames.Kind.FUNCTION_WITH_PARAMETERS, "execute");
        privilege(table, "pg_has_role", ObjectNames.Kind.ROLE, "usage member");
        CatalogFunctions.define(table, "has_column_privilege", PrivilegeFunctions::onColumn);
        CatalogFunctions.define(table, "has_database_privilege", PrivilegeFunctions::onDatabase);
        CatalogFunctions.define(table, "acldefault", PrivilegeFunctions::defaultAcl);
        // Relations have no ACL, so the queries that clients send for them pass null.
        table.function("aclexplode", Types.ACLITEM.array()).setReturning(_ -> {
            throw SqlException.unsupported("aclexplode");
        });
    }

    private static void privilege(FunctionTableBuilder table, String function, ObjectNames.Kind kind, String known) {
        CatalogFunctions.define(table, function, arguments -> {
            boolean isGranted = isGranted(arguments, known, 2);
            CatalogSnapshot snapshot = CatalogSnapshot.of(arguments.context());
            return snapshot.name(kind, oid(snapshot, kind, arguments.value(arguments.size() - 2)))
                            .isPresent()
                    ? isGranted
                    : null;
        });
    }

    private static @Nullable Object onSequence(FunctionArguments arguments) {
        boolean isGranted = isGranted(arguments, "usage select update", 2);
        CatalogSnapshot snapshot = CatalogSnapshot.of(arguments.context());
        CatalogRelation relation = snapshot.relation(
                        oid(snapshot, ObjectNames.Kind.RELATION, arguments.value(arguments.size() - 2)))
                .orElse(null);
        return switch (relation) {
            case null -> null;
            case SequenceDefinition _ -> isGranted;
            default ->
                throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "\"" + relation.name() + "\" is not a sequence");
        };
    }

    private static @Nullable Object onColumn(FunctionArguments arguments) {
        boolean isGranted = isGranted(arguments, COLUMN_PRIVILEGES, 3);
        CatalogSnapshot snapshot = CatalogSnapshot.of(arguments.context());
        Optional<CatalogRelation> relation =
                snapshot.relation(oid(snapshot, ObjectNames.Kind.RELATION, arguments.value(arguments.size() - 3)));
        Object column = arguments.value(arguments.size() - 2);
        boolean exists = relation.stream()
                .flatMap(found ->
                        Stream.of(RelationRows.systemColumns(found), RelationRows.columns(found, snapshot.catalog())))
                .flatMap(List::stream)
                .anyMatch(each ->
                        each.name().equals(column) || (column instanceof Short number && number == each.number()));
        if (!exists && relation.isPresent() && column instanceof String name) {
            throw CatalogSnapshot.missing(SqlState.UNDEFINED_COLUMN, "column", name);
        }
        return exists ? isGranted : null;
    }

    private static @Nullable Object onDatabase(FunctionArguments arguments) {
        boolean isGranted = isGranted(arguments, "create connect temporary temp", 2);
        Object database = arguments.value(arguments.size() - 2);
        if (database instanceof String name && !name.equals(PgCatalog.DATABASE)) {
            throw CatalogSnapshot.missing(SqlState.INVALID_CATALOG_NAME, "database", name);
        }
        return (database instanceof Long oid && oid != CatalogOids.DATABASE) ? null : isGranted;
    }

    /** Returns whether the user has any of the privileges in the last argument. A user may precede the others. */
    private static boolean isGranted(FunctionArguments arguments, String known, int countWithoutUser) {
        CatalogSnapshot snapshot = CatalogSnapshot.of(arguments.context());
        if (arguments.size() > countWithoutUser
                && !snapshot.user().equals(arguments.value(0))
                && !Long.valueOf(CatalogOids.OWNER).equals(arguments.value(0))) {
            throw SqlException.unsupported("a query for the privileges of another role");
        }
        boolean isGranted = snapshot.mayWrite();
        for (String item : arguments.text(arguments.size() - 1).split(",", -1)) {
            String privilege = Identifiers.fold(item.strip()).replaceFirst(" with (grant|admin) option$", "");
            if (!List.of(known.split(" ", -1)).contains(privilege)) {
                throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE, "unrecognized privilege type: \"" + item.strip() + "\"");
            }
            isGranted |= READING.contains(privilege);
        }
        return isGranted;
    }

    private static long oid(CatalogSnapshot snapshot, ObjectNames.Kind kind, @Nullable Object object) {
        if (!(object instanceof String name)) {
            return (Long) Objects.requireNonNull(object);
        }
        return switch (kind) {
            case SCHEMA -> snapshot.schemaOid(name);
            case ROLE -> snapshot.roleOid(name);
            default -> snapshot.oid(kind, name);
        };
    }

    /** Returns the ACL that an object has while none is stored. pg_dump compares the stored one with it. */
    private static Object defaultAcl(FunctionArguments arguments) {
        String kind = arguments.text(0);
        String owner = CatalogSnapshot.of(arguments.context())
                .name(ObjectNames.Kind.ROLE, arguments.int8(1))
                .orElse(Long.toString(arguments.int8(1)));
        String ofOwner = switch (kind) {
            case "c" -> "";
            case "r" -> "arwdDxt";
            case "s" -> "rwU";
            case "d" -> "CTc";
            case "f" -> "X";
            case "n" -> "UC";
            case "L" -> "rw";
            case "t" -> "C";
            case "p" -> "sA";
            case "l", "T", "F", "S" -> "U";
            default ->
                throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE, "unrecognized object type abbreviation: " + kind);
        };
        String ofPublic = kind.equals("d") ? "Tc" : Set.of("f", "l", "T").contains(kind) ? ofOwner : "";
        return ArrayValue.of(Stream.of("=" + ofPublic, owner + "=" + ofOwner)
                .filter(item -> !item.endsWith("="))
                .map(item -> item + "/" + owner)
                .toList());
    }
}
