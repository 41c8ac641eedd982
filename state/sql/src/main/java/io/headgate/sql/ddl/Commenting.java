package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.CommentTarget;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.syntax.tree.QualifiedName;
import io.headgate.sql.syntax.tree.SchemaStatement;
import java.util.HashMap;
import org.jspecify.annotations.Nullable;

/** Executes {@code COMMENT ON}. */
final class Commenting {
    private final SchemaEdit edit;

    Commenting(SchemaEdit edit) {
        this.edit = edit;
    }

    void onObject(SchemaStatement.Comment comment) {
        if (comment.kind() == SchemaStatement.ObjectKind.TABLE) {
            set(new CommentTarget(ObjectLookup.asTable(relation(comment.name())).oid(), 0), comment.text());
            return;
        }
        int oid = edit.lookup().oid(comment.kind(), comment.name(), false).orElseThrow();

        set(new CommentTarget(oid, 0), comment.text());
    }

    void onColumn(SchemaStatement.CommentOnColumn comment) {
        CatalogRelation relation = relation(comment.table());
        if (!(relation instanceof ViewDefinition)) {
            ObjectLookup.asTable(relation);
        }
        set(
                new CommentTarget(
                        relation.oid(),
                        ObjectLookup.column(relation, comment.column()).number()),
                comment.text());
    }

    void onConstraint(SchemaStatement.CommentOnConstraint comment) {
        TableDefinition table = ObjectLookup.ownerOfConstraint(relation(comment.table()), comment.constraint());
        int oid = edit.lookup().constraint(table, comment.constraint(), false).orElseThrow();
        boolean isIndex = edit.catalog().relation(oid).isPresent();
        set(new CommentTarget(isIndex ? ObjectIds.constraint(oid) : oid, 0), comment.text());
    }

    private CatalogRelation relation(QualifiedName name) {
        CatalogRelation relation = edit.lookup().readable(name);
        if (relation instanceof VirtualTable) {
            ObjectLookup.requireUserSchema(relation.schema());
        }
        return relation;
    }

    void set(CommentTarget target, @Nullable String text) {
        edit.change(target.oid(), catalog -> {
            var comments = new HashMap<>(catalog.comments());
            if (text == null || text.isEmpty()) {
                comments.remove(target);
            } else {
                comments.put(target, text);
            }
            return catalog.withComments(comments);
        });
    }
}
