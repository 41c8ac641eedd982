package io.headgate.sql.storage;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.EnumTypes;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.RelationIndex;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.format.CatalogCodec;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.transaction.TransactionKeys;
import io.headgate.sql.syntax.tree.SchemaStatement;
import io.headgate.store.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The definitions that a session sees: those at its revision, its uncommitted changes, and its temporary objects. */
final class SessionCatalog {
    private static final Pattern SYSTEM_SCHEMA = Pattern.compile("\\b(headgate|pg_catalog|information_schema)\\.");

    private final SqlStorage storage;

    private SqlStorage.CatalogVersion version = SqlStorage.CatalogVersion.ABSENT;

    /** The catalog of {@link #version}, completed if that is in format 1. */
    private StoredCatalog base = StoredCatalog.INITIAL;

    private boolean needsUpgrade;
    private @Nullable Supplier<SqlException> failure;
    private StoredCatalog committedTemporary = StoredCatalog.EMPTY;
    private State state = new State(null, StoredCatalog.EMPTY);

    /** The storage and sequences that the running command has replaced or removed, though it may still read them. */
    private final Set<StorageId> orphans = new LinkedHashSet<>();

    private boolean isChangedByCommand;

    /** Never reset by a rollback to a savepoint, so the state of a sequence is not taken for another's. */
    private int nextId;

    private int nextTemporaryId = 1;
    private int formatToWrite;
    private @Nullable View view;

    /** The definitions at a savepoint. {@code changed} is null while the stored ones are unchanged. */
    record State(@Nullable StoredCatalog changed, StoredCatalog temporary) {}

    private record View(SchemaCatalog catalog, RelationIndex virtual, List<String> searchPath) {}

    SessionCatalog(SqlStorage storage) {
        this.storage = storage;
    }

    void begin(SqlStorage.CatalogVersion found) {
        SqlStorage.CatalogVersion read = storage.locale().applyTo(found);
        if (failure != null) {
            failure = null;
            view = null;
        }
        if (!read.catalog().equals(version.catalog())) {
            base = read.catalog();
            needsUpgrade = read.format() == 1 && !base.relations().isEmpty();
            committedTemporary = EnumTypes.refresh(committedTemporary, base.enums());
            state = new State(null, committedTemporary);
        }
        version = read;
        nextId = base.nextId();
    }

    void beginUnreadable(Supplier<SqlException> error) {
        begin(SqlStorage.CatalogVersion.ABSENT);
        failure = error;
        view = null;
    }

    StoredCatalog stored() {
        return state.changed() == null ? base : state.changed();
    }

    SchemaCatalog view(RelationIndex virtual, List<String> searchPath, UnaryOperator<SchemaCatalog> upgrade) {
        if (needsUpgrade) {
            // The upgrade may ask for the view itself.
            needsUpgrade = false;
            try {
                base = upgrade.apply(new SchemaCatalog(
                                base, StoredCatalog.EMPTY, virtual, List.of(SchemaCatalog.PUBLIC), null))
                        .stored();
            } catch (SqlException cancelled) {
                needsUpgrade = true;
                throw cancelled;
            }
        }
        View last = view;
        if (last == null
                || !last.catalog().stored().equals(stored())
                || !last.catalog().temporary().equals(state.temporary())
                || !last.virtual().equals(virtual)
                || !last.searchPath().equals(searchPath)) {
            last = new View(
                    new SchemaCatalog(stored(), state.temporary(), virtual, searchPath, failure), virtual, searchPath);
            view = last;
        }
        return last.catalog();
    }

    int newId(boolean isTemporary) {
        return isTemporary ? -nextTemporaryId++ : nextId++;
    }

    /** Returns whether {@link #newId} gave out a number in this transaction. */
    boolean isCreatedHere(int number) {
        return number >= base.nextId() && number < nextId;
    }

    boolean isCommittedTemporary(StorageId id) {
        return storageOf(committedTemporary).contains(id);
    }

    int storedFormat() {
        return version.format();
    }

    int formatToWrite() {
        if (formatToWrite == 0) {
            formatToWrite = version.format() == 1 && !storage.mayWriteFormat(2) ? 1 : CatalogCodec.FORMAT;
        }
        return formatToWrite;
    }

    void change(StoredCatalog stored, StoredCatalog temporary) {
        StoredCatalog changed = state.changed();
        if (!stored.equals(stored())) {
            orphans.addAll(storageOf(stored()));
            changed = stored;
        }
        StoredCatalog newTemporary = state.temporary();
        if (!temporary.equals(newTemporary)) {
            orphans.addAll(storageOf(newTemporary));
            newTemporary = temporary.nextId() == nextTemporaryId ? temporary : temporary.withNextId(nextTemporaryId);
        }
        state = new State(changed, newTemporary);
        isChangedByCommand = true;
    }

    private static List<StorageId> storageOf(StoredCatalog catalog) {
        return catalog.all(TableDefinition.class).stream()
                .flatMap(table -> StorageId.allOf(table).stream())
                .toList();
    }

    /** Drops the storage that the command has left without a definition, and checks that the result can be stored. */
    void finishChange(TransactionKeys keys) {
        if (!isChangedByCommand) {
            return;
        }
        isChangedByCommand = false;
        int size = Math.max(
                isStoredChanged() ? encode().size() : 0,
                CatalogCodec.encode(state.temporary(), CatalogCodec.FORMAT).size());
        if (size > SqlLimits.MAX_CATALOG_BYTES) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the definitions of all objects take more than " + SqlLimits.MAX_CATALOG_BYTES + " bytes");
        }
        storageOf(stored()).forEach(orphans::remove);
        storageOf(state.temporary()).forEach(orphans::remove);
        orphans.forEach(keys::drop);
        orphans.clear();
    }

    /** Returns whether another version has the definitions of the present one. */
    boolean isSame(SqlStorage.CatalogVersion other) {
        return other.modRevision() == version.modRevision() || other.encoded().equals(version.encoded());
    }

    long modRevision() {
        return version.modRevision();
    }

    /** Returns the tables that a newer version lacks or defines differently, including the references to them. */
    List<TableDefinition> changedIn(SqlStorage.CatalogVersion newer) {
        if (isSame(newer)) {
            return List.of();
        }
        StoredCatalog now = newer.catalog();
        StoredCatalog before = EnumTypes.refresh(version.catalog(), now.enums());
        return before.all(TableDefinition.class).stream()
                .filter(table -> !(now.relation(table.oid()).orElse(null) instanceof TableDefinition other
                                && asEnforced(other).equals(asEnforced(table)))
                        || !referencingKeys(now, table).equals(referencingKeys(before, table)))
                .toList();
    }

    /** Returns a table as its writers see it: it does not matter whether indexes are ready and constraints valid. */
    static TableDefinition asEnforced(TableDefinition table) {
        return table.withIndexes(table.indexes().stream()
                        .map(index -> index.withStorage(index.storageId(), index.keyFormat(), true))
                        .toList())
                .withChecks(table.checks().stream()
                        .map(check -> check.with(check.name(), check.sql(), true))
                        .toList())
                .withForeignKeys(table.foreignKeys().stream()
                        .map(SessionCatalog::asValid)
                        .toList());
    }

    private static ForeignKeyConstraint asValid(ForeignKeyConstraint key) {
        return key.with(key.name(), key.deferral(), true);
    }

    /** Continues the transaction with a newer version. It may differ only if the transaction has changed nothing. */
    void moveTo(SqlStorage.CatalogVersion newer) {
        if (isSame(newer)) {
            if (newer.modRevision() != version.modRevision()) {
                version = new SqlStorage.CatalogVersion(
                        version.catalog(), newer.encoded(), newer.overlays(), newer.modRevision(), newer.readAt());
            }
            return;
        }
        StoredCatalog temporary = state.temporary();
        boolean isTemporaryChanged = !temporary.equals(committedTemporary);
        begin(newer);
        if (isTemporaryChanged) {
            state = new State(null, EnumTypes.refresh(temporary, base.enums()));
        }
        formatToWrite = 0;
    }

    static List<ForeignKeyConstraint> referencingKeys(StoredCatalog catalog, TableDefinition table) {
        return catalog.references(table.oid()).stream()
                .map(reference -> asValid(reference.key()))
                .toList();
    }

    boolean isStoredChanged() {
        return state.changed() != null;
    }

    boolean isChanged() {
        return isStoredChanged() || !state.temporary().equals(committedTemporary);
    }

    Bytes encode() {
        storage.locale().checkMayChange(version);
        StoredCatalog catalog = stored().withNextId(nextId);
        return CatalogCodec.encode(formatToWrite() == 1 ? withOriginalViews(catalog) : catalog, formatToWrite());
    }

    /**
     * Restores the stored text of the unchanged views on system tables. Their completed text has {@code *} expanded to
     * the columns of this release, and a node that lacks one of those would reject the view and every schema change.
     */
    private StoredCatalog withOriginalViews(StoredCatalog changed) {
        StoredCatalog restored = changed;
        for (ViewDefinition original : version.catalog().all(ViewDefinition.class)) {
            if (changed.relation(original.oid()).orElse(null) instanceof ViewDefinition completed
                    && base.relation(original.oid()).equals(Optional.of(completed))
                    && SYSTEM_SCHEMA.matcher(completed.querySql()).find()) {
                restored = restored.with(original);
            }
        }
        return restored;
    }

    StoredCatalog base() {
        return base;
    }

    State state() {
        return state;
    }

    void restore(State earlier) {
        state = earlier;
        orphans.clear();
        isChangedByCommand = false;
    }

    /** Keeps the temporary objects of a committed transaction, after their {@code ON COMMIT} actions. */
    void committed(TransactionKeys keys) {
        StoredCatalog temporary = state.temporary();
        var dropped = new HashSet<Integer>();
        for (CatalogRelation relation : temporary.relations()) {
            if (relation instanceof TableDefinition table) {
                SchemaStatement.OnCommit action = table.options().onCommit();
                if (action == SchemaStatement.OnCommit.DELETE_ROWS || action == SchemaStatement.OnCommit.DROP) {
                    StorageId.allOf(table).forEach(keys::dropTemporary);
                }
                if (action == SchemaStatement.OnCommit.DROP) {
                    dropped.add(table.oid());
                }
            }
        }
        committedTemporary = dropped.isEmpty() ? temporary : without(temporary, dropped);
    }

    private static StoredCatalog without(StoredCatalog catalog, Set<Integer> tables) {
        StoredCatalog rest = catalog.withRelations(catalog.relations().stream()
                .filter(relation -> !tables.contains(
                        relation instanceof SequenceDefinition sequence ? sequence.ownerTable() : relation.oid()))
                .map(relation -> relation instanceof TableDefinition table
                        ? table.withForeignKeys(table.foreignKeys().stream()
                                .filter(key -> !tables.contains(key.parent()))
                                .toList())
                        : relation)
                .toList());
        Set<Integer> gone = oidsOf(catalog);
        gone.removeAll(oidsOf(rest));
        var comments = new HashMap<>(catalog.comments());
        comments.keySet().removeIf(target -> gone.contains(target.oid() - target.oid() % ObjectIds.BLOCK));
        var statistics = new HashMap<>(catalog.statistics());
        statistics.keySet().removeAll(tables);
        return rest.withComments(comments).withStatistics(statistics);
    }

    /** Returns the oids of the relations, and of their indexes and constraints. */
    private static Set<Integer> oidsOf(StoredCatalog catalog) {
        var oids = new HashSet<Integer>();
        catalog.relations().forEach(relation -> oids.add(relation.oid()));
        for (TableDefinition table : catalog.all(TableDefinition.class)) {
            table.indexes().forEach(index -> oids.add(index.oid()));
            table.checks().forEach(check -> oids.add(check.oid()));
            table.foreignKeys().forEach(key -> oids.add(key.oid()));
        }
        return oids;
    }

    void end() {
        if (isChanged() || isChangedByCommand) {
            restore(new State(null, committedTemporary));
        }
        formatToWrite = 0;
    }
}
