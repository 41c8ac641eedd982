package io.headgate.sql.catalog;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Finds relations by name and by oid. */
public final class RelationIndex {
    private record Name(String schema, String name) {}

    private final Map<Name, CatalogRelation> byName = new HashMap<>();
    private final SequencedMap<Integer, CatalogRelation> byOid = new LinkedHashMap<>();

    /** Indexes the relations, and the indexes of the tables among them. */
    public RelationIndex(Collection<? extends CatalogRelation> relations) {
        for (CatalogRelation relation : relations) {
            add(relation);
            if (relation instanceof TableDefinition table) {
                table.indexes().forEach(this::add);
            }
        }
    }

    private void add(CatalogRelation relation) {
        byName.putIfAbsent(new Name(relation.schema(), relation.name()), relation);
        byOid.put(relation.oid(), relation);
    }

    @Nullable
    CatalogRelation find(String schema, String name) {
        return byName.get(new Name(schema, name));
    }

    @Nullable
    CatalogRelation find(int oid) {
        return byOid.get(oid);
    }

    Collection<CatalogRelation> all() {
        return Collections.unmodifiableCollection(byOid.values());
    }
}
