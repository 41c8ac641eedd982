package io.headgate.sql.storage.format;

import static io.headgate.sql.storage.format.CatalogFields.list;
import static io.headgate.sql.storage.format.CatalogFields.optionalBytes;
import static io.headgate.sql.storage.format.CatalogFields.optionalText;
import static io.headgate.sql.storage.format.CatalogFields.repeat;
import static io.headgate.sql.storage.format.CatalogFields.text;
import static io.headgate.sql.storage.format.CatalogFields.texts;
import static io.headgate.sql.storage.format.CatalogFields.writeList;
import static io.headgate.sql.storage.format.CatalogFields.writeOptionalBytes;
import static io.headgate.sql.storage.format.CatalogFields.writeOptionalText;
import static io.headgate.sql.storage.format.CatalogFields.writeText;
import static io.headgate.sql.storage.format.CatalogFields.writeTexts;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.CommentTarget;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.EnumTypes;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.LegacyJson;
import io.headgate.sql.catalog.SchemaDefinition;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.TableStatistics;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.EnumValue;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.SqlLocale;
import io.headgate.store.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * The stored form of the catalog: a version, and in format 2 the components of its records in the order of their
 * declaration. Numbers are zigzag varints, enum constants are given by name, and types by oid.
 *
 * <p>Format 3 adds the locale at the start, and {@code isCollatedC} to each column. Only a database whose locale is not
 * C has it, so that older releases reject exactly the databases whose indexes they would damage.
 */
public final class CatalogCodec {
    /** The latest format of index keys, and of a catalog with the locale C. */
    public static final int FORMAT = 2;

    /** The format of a catalog with another locale. */
    public static final int LOCALE_FORMAT = 3;

    /** Stands for {@link LegacyJson#TYPE}, which shares the oid of {@code json}. */
    private static final int LEGACY_JSON = -1;

    private CatalogCodec() {}

    public static int format(Bytes encoded) {
        return encoded.isEmpty() ? 0 : encoded.at(0);
    }

    /** Encodes a catalog, or fails with {@code 0A000} if the format cannot express it. */
    public static Bytes encode(StoredCatalog catalog, int format) {
        return format == 1 ? new LegacyCatalogWriter(catalog).encode() : new Writer(catalog.locale()).encode(catalog);
    }

    public static StoredCatalog decode(Bytes encoded) {
        ByteSource in = new ByteSource().reset(encoded);
        int format = in.int8();
        return switch (format) {
            case 1 -> new LegacyCatalogReader(in).decode();
            case FORMAT -> new Reader(in, SqlLocale.C).decode();
            case LOCALE_FORMAT -> new Reader(in, locale(text(in))).decode();
            default ->
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "the tables were written by a later release (their version: " + format + ", known: "
                                + LOCALE_FORMAT + ")");
        };
    }

    private static SqlLocale locale(String label) {
        return SqlLocale.labelled(label).orElseThrow(() -> SqlException.unsupported("the locale " + label));
    }

    private static final class Writer {
        private final EncodingBuffer out = new EncodingBuffer();
        private final SqlLocale locale;

        Writer(SqlLocale locale) {
            this.locale = locale;
        }

        Bytes encode(StoredCatalog catalog) {
            if (locale == SqlLocale.C) {
                out.int8(FORMAT);
            } else {
                out.int8(LOCALE_FORMAT);
                writeText(out, locale.label());
            }
            out.zigzag(catalog.nextId());
            writeList(out, catalog.schemas(), schema -> named(schema.oid(), schema.name()));
            writeList(out, catalog.enums(), this::enumType);
            writeList(out, catalog.relations(), this::relation);
            writeList(out, catalog.comments().entrySet(), comment -> {
                out.zigzag(comment.getKey().oid());
                named(comment.getKey().column(), comment.getValue());
            });
            writeList(out, catalog.statistics().entrySet(), table -> {
                out.zigzag(table.getKey());
                out.zigzag(table.getValue().rows());
                writeList(out, table.getValue().distinctByColumn().entrySet(), column -> {
                    out.zigzag(column.getKey());
                    out.zigzag(column.getValue());
                });
            });
            return out.toBytes();
        }

        private void named(int number, String name) {
            out.zigzag(number);
            writeText(out, name);
        }

        private void numbers(List<Integer> numbers) {
            writeList(out, numbers, number -> out.zigzag(number));
        }

        private void type(DataType type) {
            out.zigzag(LegacyJson.is(type) ? LEGACY_JSON : type.oid());
        }

        private void enumType(DataType type) {
            named(type.oid(), type.definition().schema());
            writeText(out, type.name());
            writeList(out, type.labels(), label -> {
                named(label.id(), label.label());
                out.int32(Float.floatToIntBits(label.order()));
            });
        }

        private void relation(CatalogRelation relation) {
            named(relation.oid(), relation.schema());
            writeText(out, relation.name());
            switch (relation) {
                case TableDefinition table -> table(table);
                case ViewDefinition view -> view(view);
                case SequenceDefinition sequence -> sequence(sequence);
                case IndexDefinition _, VirtualTable _ -> throw new IllegalArgumentException(relation.name());
            }
        }

        private void table(TableDefinition table) {
            out.int8('t');
            out.zigzag(table.storageId());
            writeList(out, table.columns(), this::column);
            out.zigzag(table.nextColumn());
            writeList(out, table.indexes(), this::index);
            writeList(out, table.checks(), check -> {
                named(check.oid(), check.name());
                writeText(out, check.sql());
                out.bool(check.isValid());
                out.bool(check.isNoInherit());
            });
            writeList(out, table.foreignKeys(), this::foreignKey);
            out.bool(table.options().isUnlogged());
            writeTexts(out, table.options().parameters());
        }

        private void column(ColumnDefinition column) {
            named(column.number(), column.name());
            type(column.type());
            out.zigzag(column.modifier());
            out.bool(column.isNotNull());
            writeOptionalText(out, column.defaultSql());
            writeText(out, column.identity().name());
            out.zigzag(column.identitySequence());
            writeOptionalText(out, column.generatedSql());
            writeOptionalBytes(out, column.missing());
            if (locale != SqlLocale.C) {
                out.bool(column.isCollatedC());
            }
        }

        private void index(IndexDefinition index) {
            named(index.oid(), index.name());
            writeText(out, index.kind().name());
            writeList(out, index.keys(), key -> {
                out.zigzag(key.column());
                writeOptionalText(out, key.expressionSql());
                type(key.type());
                out.bool(key.isDescending());
                out.bool(key.nullsFirst());
                writeOptionalText(out, key.operatorClass());
            });
            numbers(index.included());
            writeOptionalText(out, index.predicateSql());
            out.bool(index.nullsNotDistinct());
            writeText(out, index.deferral().name());
            writeText(out, index.options().method());
            writeTexts(out, index.options().parameters());
            out.zigzag(index.storageId());
            out.zigzag(index.keyFormat());
            out.bool(index.isReady());
        }

        private void foreignKey(ForeignKeyConstraint key) {
            named(key.oid(), key.name());
            numbers(key.columns());
            out.zigzag(key.parent());
            numbers(key.parentColumns());
            out.bool(key.isMatchFull());
            writeText(out, key.onDelete().name());
            numbers(key.onDeleteColumns());
            writeText(out, key.onUpdate().name());
            writeText(out, key.deferral().name());
            out.bool(key.isValid());
        }

        private void view(ViewDefinition view) {
            out.int8('v');
            writeList(out, view.columns(), this::column);
            writeText(out, view.querySql());
            writeTexts(out, view.parameters());
        }

        private void sequence(SequenceDefinition sequence) {
            SequenceDefinition.Options options = sequence.options();
            out.int8('s');
            out.zigzag(sequence.storageId());
            out.zigzag(sequence.first());
            type(options.type());
            LongStream.of(options.start(), options.increment(), options.min(), options.max(), options.cache())
                    .forEachOrdered(out::zigzag);
            out.bool(options.isCycling());
            out.zigzag(sequence.ownerTable());
            out.zigzag(sequence.ownerColumn());
        }
    }

    private static final class Reader {
        private final ByteSource in;
        private final SqlLocale locale;
        private final Map<Integer, DataType> createdTypes = new HashMap<>();

        Reader(ByteSource in, SqlLocale locale) {
            this.in = in;
            this.locale = locale;
        }

        StoredCatalog decode() {
            int nextId = number();
            List<SchemaDefinition> schemas = list(in, () -> new SchemaDefinition(number(), text(in)));
            List<DataType> enums = list(in, this::enumType);
            List<CatalogRelation> relations = list(in, this::relation);
            var comments = new HashMap<CommentTarget, String>();
            repeat(in, () -> comments.put(new CommentTarget(number(), number()), text(in)));
            var statistics = new HashMap<Integer, TableStatistics>();
            repeat(in, () -> statistics.put(number(), statistics()));
            return new StoredCatalog(locale, nextId, schemas, enums, relations, comments, statistics);
        }

        private int number() {
            return (int) in.zigzag();
        }

        private List<Integer> numbers() {
            return list(in, this::number);
        }

        private DataType type() {
            int oid = number();
            if (oid == LEGACY_JSON) {
                return LegacyJson.TYPE;
            }
            return Types.byOid(oid)
                    .or(() -> Optional.ofNullable(createdTypes.get(oid)))
                    .orElseThrow(() -> new SqlException(SqlState.DATA_CORRUPTED, "the catalog lacks type " + oid));
        }

        private DataType enumType() {
            DataType type = EnumTypes.of(
                    number(),
                    text(in),
                    text(in),
                    list(in, () -> new EnumValue(number(), text(in), Float.intBitsToFloat(in.int32()))));
            createdTypes.put(type.oid(), type);
            createdTypes.put(type.array().oid(), type.array());
            return type;
        }

        private CatalogRelation relation() {
            int oid = number();
            String schema = text(in);
            String name = text(in);
            return switch (in.int8()) {
                case 't' ->
                    new TableDefinition(
                            oid,
                            schema,
                            name,
                            number(),
                            list(in, this::column),
                            number(),
                            list(in, () -> index(schema, oid)),
                            list(in, () -> new CheckConstraint(number(), text(in), text(in), in.bool(), in.bool())),
                            list(in, this::foreignKey),
                            new TableDefinition.Options(in.bool(), SchemaStatement.OnCommit.UNSPECIFIED, texts(in)));
                case 'v' -> new ViewDefinition(oid, schema, name, list(in, this::column), text(in), texts(in));
                case 's' ->
                    new SequenceDefinition(
                            oid, schema, name, number(), in.zigzag(), sequenceOptions(), number(), number());
                default -> throw new SqlException(SqlState.DATA_CORRUPTED, "relation " + name + " has an unknown kind");
            };
        }

        private SequenceDefinition.Options sequenceOptions() {
            return new SequenceDefinition.Options(
                    type(), in.zigzag(), in.zigzag(), in.zigzag(), in.zigzag(), in.zigzag(), in.bool());
        }

        private ColumnDefinition column() {
            return new ColumnDefinition(
                    number(),
                    text(in),
                    type(),
                    number(),
                    in.bool(),
                    optionalText(in),
                    ColumnDefinition.Identity.valueOf(text(in)),
                    number(),
                    optionalText(in),
                    optionalBytes(in),
                    locale != SqlLocale.C && in.bool());
        }

        private IndexDefinition index(String schema, int table) {
            return new IndexDefinition(
                    number(),
                    schema,
                    text(in),
                    table,
                    IndexDefinition.Kind.valueOf(text(in)),
                    list(
                            in,
                            () -> new IndexKey(
                                    number(), optionalText(in), type(), in.bool(), in.bool(), optionalText(in))),
                    numbers(),
                    optionalText(in),
                    in.bool(),
                    Deferral.valueOf(text(in)),
                    new IndexDefinition.Options(text(in), texts(in)),
                    number(),
                    number(),
                    in.bool());
        }

        private ForeignKeyConstraint foreignKey() {
            return new ForeignKeyConstraint(
                    number(),
                    text(in),
                    numbers(),
                    number(),
                    numbers(),
                    in.bool(),
                    TableElement.Action.valueOf(text(in)),
                    numbers(),
                    TableElement.Action.valueOf(text(in)),
                    Deferral.valueOf(text(in)),
                    in.bool());
        }

        private TableStatistics statistics() {
            long rows = in.zigzag();
            var distinct = new HashMap<Integer, Long>();
            repeat(in, () -> distinct.put(number(), in.zigzag()));
            return new TableStatistics(rows, distinct);
        }
    }
}
