package io.headgate.systables;

import io.headgate.base.Json;
import io.headgate.configuration.objects.ConfigObjectId;
import io.headgate.fleet.carry.CarriedFile;
import io.headgate.fleet.carry.CarriedFileNames;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeRow;
import io.headgate.sql.spi.SqlType;
import io.headgate.sql.spi.SystemTable.Request;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The SQL system tables that show a store's contents: keys, leases, nodes, and the configuration with its history. Each
 * can be read at any revision that has not been compacted.
 */
public final class StoreTables {
    /** Read at once: a value may have a megabyte. */
    private static final int PAGE = 256;

    private final Supplier<Store> store;

    private StoreTables(Supplier<Store> store) {
        this.store = store;
    }

    /**
     * All of them.
     *
     * @param store one that stays open
     */
    public static List<SystemTableDefinition> of(Supplier<Store> store) {
        var its = new StoreTables(store);
        List<SystemTableDefinition> tables = new ArrayList<>();
        tables.add(its.keys());
        tables.add(its.leases());
        tables.addAll(ConfigurationTables.of(request -> its.read(request, StoreTables::objects)));
        tables.add(its.revisions());
        tables.addAll(RelationTables.of(
                "node_reports",
                "Status that running nodes report to the store.",
                NodeRow.PRESENT,
                request -> its.read(request, NodeReport::all)));
        tables.addAll(RelationTables.of(
                "absent_nodes",
                "Lost or stopped nodes that have not been removed.",
                NodeRow.ABSENT,
                request -> its.read(request, NodeRegistry::absent)));
        return tables;
    }

    /** Reads the store at the request's revision. The SQL engine translates the store's failures. */
    private <T> T read(Request request, Function<Store, T> work) {
        Store whole = store.get();
        return work.apply(request.revision() == 0 ? whole : new StoreAtRevision(whole, request.revision()));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Keys.

    private SystemTableDefinition keys() {
        return SystemTableDefinition.whole(
                "keys",
                "The keys of the store.",
                List.of(
                        new SystemColumn("name", SqlType.TEXT, "The key."),
                        new SystemColumn("value", SqlType.TEXT, "The value; null unless the user has the admin role."),
                        new SystemColumn("bytes", SqlType.BIGINT, "Size of the value in bytes."),
                        new SystemColumn("created", SqlType.BIGINT, "Store revision that created the key."),
                        new SystemColumn("modified", SqlType.BIGINT, "Store revision that last modified the key."),
                        new SystemColumn("version", SqlType.BIGINT, "Number of writes since the key was created."),
                        new SystemColumn(
                                "lease", SqlType.TEXT, "Lease that the key is attached to; null if it has none.")),
                request -> () -> keys(request)
                        .map(found -> Arrays.<@Nullable Object>asList(
                                found.key().text(),
                                request.mayReadAll() ? found.value().text() : null,
                                (long) found.value().size(),
                                found.createRevision(),
                                found.modRevision(),
                                found.version(),
                                lease(found)))
                        .iterator());
    }

    private static @Nullable String lease(KeyValue found) {
        return found.lease() == 0 ? null : Long.toHexString(found.lease());
    }

    /** All of one revision, a page after the other. */
    private Stream<KeyValue> keys(Request request) {
        long revision = request.revision() != 0
                ? request.revision()
                : read(request, now -> now.begin(IsolationLevel.STRICT).startedAt());
        var at = new Request(request.user(), request.mayReadAll(), Math.max(1, revision), request.tables());
        return Stream.iterate(
                        read(at, past -> past.range(KeyRange.ALL, PAGE)),
                        page -> !page.isEmpty(),
                        page -> page.size() < PAGE
                                ? List.of()
                                : read(
                                        at,
                                        past -> past.range(
                                                new KeyRange(
                                                        behind(page.getLast().key()), null),
                                                PAGE)))
                .flatMap(List::stream);
    }

    /** The next key there can be. */
    private static Bytes behind(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.toArray(), key.size() + 1));
    }

    private SystemTableDefinition leases() {
        return SystemTableDefinition.whole(
                "leases",
                "Leases that have keys attached.",
                List.of(
                        new SystemColumn("id", SqlType.TEXT, "Lease ID, as in keys.lease."),
                        new SystemColumn("keys", SqlType.BIGINT, "Number of attached keys."),
                        new SystemColumn("first", SqlType.TEXT, "First attached key.")),
                request -> {
                    Map<String, List<String>> leases = new TreeMap<>();
                    for (Iterator<KeyValue> found = keys(request).iterator(); found.hasNext(); ) {
                        KeyValue key = found.next();
                        String lease = lease(key);
                        if (lease != null) {
                            leases.computeIfAbsent(lease, _ -> new ArrayList<>())
                                    .add(key.key().text());
                        }
                    }
                    return leases.entrySet().stream()
                            .<List<@Nullable Object>>map(each -> List.of(
                                    each.getKey(),
                                    (long) each.getValue().size(),
                                    each.getValue().getFirst()))
                            .toList();
                });
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The configuration.

    private static List<ConfigurationTables.Written> objects(Store store) {
        var shared = new ConfigRepository(store);
        ConfigRevision newest = shared.newest();
        Map<ConfigObjectId, String> texts = shared.texts(newest, newest.ids());
        return newest.ids().stream()
                .sorted()
                .map(id -> new ConfigurationTables.Written(
                        id, newest.kept(id).changed(), shown(id, texts.getOrDefault(id, "null"))))
                .toList();
    }

    private static String shown(ConfigObjectId id, String text) {
        return CarriedFileNames.isFile(id) ? Json.line(CarriedFile.summary(text)) : text;
    }

    private SystemTableDefinition revisions() {
        return SystemTableDefinition.whole(
                "revisions",
                "Who changed the configuration, when and why.",
                List.of(
                        new SystemColumn("revision", SqlType.BIGINT, "The number of the revision."),
                        new SystemColumn("time", SqlType.TIMESTAMPTZ, "Creation time, by the author's clock."),
                        new SystemColumn("author", SqlType.TEXT, "Author of the revision."),
                        new SystemColumn("message", SqlType.TEXT, "Reason for the change."),
                        new SystemColumn("changed", SqlType.TEXT_ARRAY, "Objects that the revision added or changed."),
                        new SystemColumn("removed", SqlType.TEXT_ARRAY, "Objects that the revision removed."),
                        new SystemColumn(
                                "store_revision",
                                SqlType.BIGINT,
                                "Corresponding store revision, for SET headgate.revision.")),
                request -> read(request, StoreTables::revisions));
    }

    private static List<List<@Nullable Object>> revisions(Store store) {
        var shared = new ConfigRepository(store);
        Map<Long, Long> madeAt = shared.storeRevisionOf(0, shared.number());
        return shared.history(
                ConfigRepository.RETAINED_REVISIONS,
                (before, revision) -> Arrays.<@Nullable Object>asList(
                        revision.number(),
                        time(revision.time()),
                        revision.author(),
                        revision.message(),
                        revision.changed(),
                        revision.removed(before),
                        madeAt.get(revision.number())));
    }

    private static @Nullable Object time(String written) {
        return written.isEmpty() ? null : RelationTables.moment(Instant.parse(written));
    }
}
