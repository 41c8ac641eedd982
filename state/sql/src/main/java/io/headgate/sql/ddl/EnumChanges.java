package io.headgate.sql.ddl;

import io.headgate.sql.catalog.EnumTypes;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.EnumValue;
import io.headgate.sql.value.text.Utf8Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;

/** Creates and alters enum types. */
final class EnumChanges {
    private final SchemaEdit edit;

    EnumChanges(SchemaEdit edit) {
        this.edit = edit;
    }

    void create(SchemaStatement.CreateEnum create) {
        String schema = edit.lookup().targetSchema(create.name(), false);
        ObjectLookup.requireUserSchema(schema);
        if (schema.equals(SchemaCatalog.TEMPORARY)) {
            throw SqlException.unsupported("a temporary type");
        }
        edit.naming().requireTypeFree(schema, create.name().name());
        var labels = new ArrayList<EnumValue>();
        var seen = new HashSet<String>();
        for (String label : create.labels()) {
            requireShort(label);
            if (!seen.add(label)) {
                throw new SqlException(SqlState.UNIQUE_VIOLATION, "enum label \"" + label + "\" is given twice");
            }
            labels.add(new EnumValue(labels.size(), label, labels.size() + 1f));
        }
        DataType type = EnumTypes.of(
                ObjectIds.of(edit.newId(schema)), schema, create.name().name(), labels);
        edit.change(
                type.oid(),
                catalog -> catalog.withEnums(
                        Stream.concat(catalog.enums().stream(), Stream.of(type)).toList()));
    }

    void addLabel(SchemaStatement.AddEnumLabel add) {
        DataType type = edit.lookup().enumType(add.type());
        if (!isFree(type, add.label(), add.ifNotExists())) {
            return;
        }
        var labels = new ArrayList<>(type.labels());
        int place = add.neighbor() == null ? labels.size() : placeOf(type, add.neighbor()) + (add.before() ? 0 : 1);
        float order = orderAt(labels, place);
        if (labels.stream().map(EnumValue::order).toList().contains(order)) {
            // No float is left between the neighbours.
            for (int i = 0; i < labels.size(); i++) {
                labels.set(i, labels.get(i).with(labels.get(i).label(), i + 1f));
            }
            order = orderAt(labels, place);
        }
        labels.add(place, new EnumValue(labels.size(), add.label(), order, /* isCommitted= */ false));
        replace(edit.catalog(), EnumTypes.of(type.oid(), type.definition().schema(), type.name(), labels));
    }

    private static float orderAt(List<EnumValue> labels, int place) {
        if (place == labels.size()) {
            return labels.isEmpty() ? 1 : labels.getLast().order() + 1;
        }
        return place == 0
                ? labels.getFirst().order() - 1
                : (labels.get(place - 1).order() + labels.get(place).order()) / 2;
    }

    void renameLabel(SchemaStatement.RenameEnumLabel rename) {
        DataType type = edit.lookup().enumType(rename.type());
        requireShort(rename.to());
        int place = placeOf(type, rename.from());
        isFree(type, rename.to(), false);
        var labels = new ArrayList<>(type.labels());
        labels.set(place, labels.get(place).with(rename.to(), labels.get(place).order()));
        SchemaCatalog rewritten = new StoredTexts(edit.binding())
                .rewriteAll(sql -> sql.withLabelRenamed(type.oid(), rename.from(), rename.to()));
        replace(rewritten, EnumTypes.of(type.oid(), type.definition().schema(), type.name(), labels));
    }

    void move(DataType type, String schema, String name) {
        edit.naming().requireTypeFree(schema, name);
        SchemaCatalog rewritten =
                new StoredTexts(edit.binding()).rewriteAll(sql -> sql.withTypeRenamed(type.oid(), schema, name));
        replace(rewritten, EnumTypes.of(type.oid(), schema, name, type.labels()));
    }

    private void replace(SchemaCatalog catalog, DataType type) {
        List<DataType> enums = catalog.stored().enums().stream()
                .map(each -> each.isSame(type) ? type : each)
                .toList();
        edit.replace(catalog.with(
                EnumTypes.refresh(catalog.stored().withEnums(enums), enums),
                EnumTypes.refresh(catalog.temporary(), enums)));
    }

    private boolean isFree(DataType type, String label, boolean ifNotExists) {
        requireShort(label);
        boolean isFree = type.labels().stream().noneMatch(each -> each.label().equals(label));
        if (!isFree) {
            edit.failUnless(ifNotExists, SqlState.DUPLICATE_OBJECT, "enum label \"" + label + "\" already exists");
        }
        return isFree;
    }

    private static int placeOf(DataType type, String label) {
        int place = type.labels().stream().map(EnumValue::label).toList().indexOf(label);
        if (place < 0) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "\"" + label + "\" is not an existing enum label");
        }
        return place;
    }

    private static void requireShort(String label) {
        if (Utf8Text.length(label) > SqlLimits.MAX_NAME_BYTES) {
            throw new SqlException(
                    SqlState.INVALID_NAME,
                    "invalid enum label \"" + label + "\" (expected: at most " + SqlLimits.MAX_NAME_BYTES + " bytes)");
        }
    }
}
