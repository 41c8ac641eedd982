package io.headgate.sql.session;

import io.headgate.sql.bind.BindContext;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.execute.ExecutablePlan;
import io.headgate.sql.logical.BoundStatement;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.Exprs;
import io.headgate.sql.logical.LogicalPlan;
import io.headgate.sql.logical.Plans;
import io.headgate.sql.plan.QueryPlanner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A bound and planned query, which is valid while its catalog is current.
 *
 * @param relations the tables that it reads
 * @param systemTables the names of the system tables among them
 * @param changesStoredTables whether it changes or locks rows of a table that is not temporary
 */
record QueryPlan(
        SchemaCatalog catalog,
        BoundStatement bound,
        ExecutablePlan executable,
        List<CatalogRelation> relations,
        Set<String> systemTables,

        boolean changesStoredTables) {
    static QueryPlan of(BoundStatement bound, BindContext context) {
        var relations = new ArrayList<CatalogRelation>();
        boolean changesStoredTables = false;
        for (LogicalPlan node : nodes(bound.plan())) {
            switch (node) {
                case LogicalPlan.Scan scan -> relations.add(scan.table());
                case LogicalPlan.Modify modify -> changesStoredTables |= isStored(modify.table());
                case LogicalPlan.Lock lock -> changesStoredTables |= isStored(lock.table());
                default -> {}
            }
        }
        return new QueryPlan(
                context.catalog(),
                bound,
                QueryPlanner.plan(bound, context),
                relations,
                relations.stream()
                        .filter(SystemTableAdapter.class::isInstance)
                        .map(CatalogRelation::name)
                        .collect(Collectors.toUnmodifiableSet()),
                changesStoredTables);
    }

    private static boolean isStored(TableDefinition table) {
        return !table.schema().equals(SchemaCatalog.TEMPORARY);
    }

    /** Returns all nodes of a plan, including those of its subqueries. */
    private static List<LogicalPlan> nodes(LogicalPlan root) {
        var nodes = new ArrayList<>(List.of(root));
        var expressions = new ArrayDeque<Expr>();
        for (int i = 0; i < nodes.size(); i++) {
            nodes.addAll(Plans.inputs(nodes.get(i)));
            expressions.addAll(Plans.expressions(nodes.get(i)));
            while (!expressions.isEmpty()) {
                Expr expression = expressions.remove();
                expressions.addAll(Exprs.operands(expression));
                if (expression instanceof Expr.Subquery subquery) {
                    nodes.add(subquery.plan());
                }
            }
        }
        return nodes;
    }
}
