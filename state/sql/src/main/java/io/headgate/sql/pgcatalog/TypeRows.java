package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.function.CastSignature;
import io.headgate.sql.function.FunctionSignature;
import io.headgate.sql.function.SupportFunctions;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.EnumValue;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;

/** The rows of the catalogs that describe types, and the functions, operators and casts on them. */
final class TypeRows {
    /** The oids of {@code enum_in} and its relatives. */
    private static final Map<String, String> ENUM_FUNCTIONS =
            Map.of("typinput", "3506", "typoutput", "3507", "typreceive", "3532", "typsend", "3533");

    private TypeRows() {}

    static void types(CatalogScan scan) {
        Types.all().forEach(type -> type(scan, type));
        for (DataType type : scan.catalog().enums()) {
            type(scan, type).setAll(ENUM_FUNCTIONS);
            type(scan, type.array());
        }
        for (CatalogRelation relation : scan.tablesAndViews()) {
            if (RelationRows.hasRowType(relation)) {
                DataType type = scan.catalog().rowType(relation);
                type(scan, type).set("typrelid", relation.oid());
                type(scan, type.array()).set("typalign", 'd');
            }
        }
    }

    static void labels(CatalogScan scan) {
        long oid = CatalogOids.FIRST_LABEL;
        for (DataType type : scan.catalog().enums()) {
            for (EnumValue label : type.labels()) {
                scan.add()
                        .set("oid", oid++)
                        .set("enumtypid", type.oid())
                        .set("enumsortorder", label.order())
                        .set("enumlabel", label.label());
            }
        }
    }

    static void functions(CatalogScan scan) {
        SupportFunctions.NAMES.forEach((oid, name) -> function(scan, oid, name));
        scan.snapshot().functions().allFunctions().forEach(function -> {
            char kind = switch (function.kind()) {
                case PLAIN -> 'f';
                case AGGREGATE, ORDERED_SET, HYPOTHETICAL_SET -> 'a';
                case WINDOW -> 'w';
            };
            CatalogRow row = function(scan, function.oid(), function.name())
                    .set("prokind", kind)
                    .set(
                            "provariadic",
                            function.variadic() == null
                                    ? 0
                                    : function.variadic().oid())
                    .set("proisstrict", function.isStrict())
                    .set("proretset", function.returnsSet())
                    .set("provolatile", letter(function.volatility()))
                    .set("pronargs", function.parameters().size())
                    .set("prorettype", function.result().oid())
                    .set(
                            "proargtypes",
                            function.parameters().stream().map(DataType::oid).toList())
                    .set("pronargdefaults", CatalogFunctions.defaults(function).size());
            parameters(row, function);
        });
    }

    private static void parameters(CatalogRow row, FunctionSignature function) {
        var names = new ArrayList<>(function.parameterNames());
        var types = new ArrayList<>(function.parameters());
        var modes = new ArrayList<>(Collections.nCopies(types.size(), 'i'));
        if (function.variadic() != null) {
            modes.set(modes.size() - 1, 'v');
        }
        for (DataType.Field output : function.outputs()) {
            names.addAll(Collections.nCopies(types.size() - names.size(), ""));
            names.add(output.name());
            types.add(output.type());
            modes.add('o');
        }
        row.set("proargnames", RelationRows.nullIfEmpty(names));
        if (function.variadic() != null || !function.outputs().isEmpty()) {
            row.set("proargmodes", modes)
                    .set("proallargtypes", types.stream().map(DataType::oid).toList());
        }
    }

    static void operators(CatalogScan scan) {
        scan.snapshot().functions().allOperators().forEach(operator -> {
            boolean isInfix = operator.operands().size() == 2;
            scan.add()
                    .set("oid", operator.oid())
                    .set("oprname", operator.name())
                    .set("oprnamespace", CatalogOids.SYSTEM_SCHEMA)
                    .set("oprowner", CatalogOids.OWNER)
                    .set("oprkind", isInfix ? 'b' : 'l')
                    .set("oprleft", isInfix ? operator.operands().getFirst().oid() : 0)
                    .set("oprright", operator.operands().getLast().oid())
                    .set("oprresult", operator.function().result().oid())
                    .set("oprcode", operator.function().oid());
        });
    }

    static void casts(CatalogScan scan) {
        int oid = CatalogOids.FIRST_CAST;
        for (CastSignature cast : scan.snapshot().functions().allCasts().toList()) {
            char method = switch (cast.method()) {
                case FUNCTION -> 'f';
                case RELABEL -> 'b';
                case TEXT_FORMAT -> 'i';
            };
            scan.add()
                    .set("oid", oid++)
                    .set("castsource", cast.source().oid())
                    .set("casttarget", cast.target().oid())
                    .set(
                            "castfunc",
                            cast.function() == null ? 0 : cast.function().oid())
                    .set("castcontext", letter(cast.context()))
                    .set("castmethod", method);
        }
    }

    private static CatalogRow type(CatalogScan scan, DataType type) {
        DataType.Definition definition = type.definition();
        CatalogRow row = scan.add()
                .setAll(CatalogFacts.type(type))
                .set("oid", type.oid())
                .set("typname", Identifiers.truncate(type.name()))
                .set("typnamespace", scan.snapshot().schemaOid(definition.schema()))
                .set("typowner", CatalogOids.OWNER)
                .set("typlen", definition.length())
                .set("typtype", definition.kind())
                .set("typcategory", definition.category())
                .set("typispreferred", definition.isPreferred())
                .set("typisdefined", true)
                .set("typarray", definition.arrayOid())
                .set("typtypmod", -1);
        return type.isArray() ? row.set("typelem", type.element().oid()) : row;
    }

    private static CatalogRow function(CatalogScan scan, int oid, String name) {
        return scan.add()
                .set("oid", oid)
                .set("proname", name)
                .set("pronamespace", CatalogOids.SYSTEM_SCHEMA)
                .set("proowner", CatalogOids.OWNER)
                .set("prolang", CatalogOids.INTERNAL_LANGUAGE)
                .set("procost", 1)
                .set("prokind", 'f')
                .set("provolatile", 'i')
                .set("proparallel", 's')
                .set("prosrc", name);
    }

    private static char letter(Enum<?> constant) {
        return Character.toLowerCase(constant.name().charAt(0));
    }
}
