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
import io.headgate.sql.storage.lock.TableLockMode;
import io.headgate.sql.storage.lock.TransactionLocks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * A bound and planned query, which is valid while its catalog is current.
 *
 * @param relations the tables that it reads
 * @param systemTables the names of the system tables among them
 * @param tableLocks the locks on the stored tables among them, those that it changes first
 * @param changesStoredTables whether it changes or locks rows of a table that is not temporary
 */
record QueryPlan(
        SchemaCatalog catalog,
        BoundStatement bound,
        ExecutablePlan executable,
        List<CatalogRelation> relations,
        Set<String> systemTables,
        List<TransactionLocks.OnTable> tableLocks,
        boolean changesStoredTables) {
    static QueryPlan of(BoundStatement bound, BindContext context) {
        List<LogicalPlan> nodes = nodes(bound.plan());
        var relations = new ArrayList<CatalogRelation>();
        var systemTables = new HashSet<String>();
        for (LogicalPlan node : nodes) {
            if (node instanceof LogicalPlan.Scan scan) {
                relations.add(scan.table());
                if (scan.table() instanceof SystemTableAdapter table) {
                    systemTables.add(table.name());
                }
            }
        }
        List<TransactionLocks.OnTable> tableLocks = tableLocks(nodes);
        return new QueryPlan(
                context.catalog(),
                bound,
                QueryPlanner.plan(bound, context),
                relations,
                systemTables,
                tableLocks,
                changesRows(tableLocks));
    }

    static List<TransactionLocks.OnTable> tableLocks(BoundStatement bound) {
        return tableLocks(nodes(bound.plan()));
    }

    private static List<TransactionLocks.OnTable> tableLocks(List<LogicalPlan> nodes) {
        var modes = new LinkedHashMap<Integer, TableLockMode>();
        for (LogicalPlan node : nodes) {
            switch (node) {
                case LogicalPlan.Scan scan -> use(scan.table(), TableLockMode.ACCESS_SHARE, modes);
                case LogicalPlan.Modify modify -> use(modify.table(), TableLockMode.ROW_EXCLUSIVE, modes);
                case LogicalPlan.Lock lock ->
                    lock.targets().forEach(target -> use(target.table(), TableLockMode.ROW_SHARE, modes));
                default -> {}
            }
        }
        var locks = new ArrayList<TransactionLocks.OnTable>(modes.size());
        modes.forEach((table, mode) -> locks.add(new TransactionLocks.OnTable(table, mode)));
        return locks;
    }

    /** Returns whether a statement with these locks changes or locks rows. */
    static boolean changesRows(List<TransactionLocks.OnTable> tableLocks) {
        for (TransactionLocks.OnTable lock : tableLocks) {
            if (lock.mode() != TableLockMode.ACCESS_SHARE) {
                return true;
            }
        }
        return false;
    }

    /** Each of the three modes that statements use conflicts with everything that the weaker ones conflict with. */
    private static void use(CatalogRelation relation, TableLockMode mode, Map<Integer, TableLockMode> modes) {
        if (relation instanceof TableDefinition table && !table.isTemporary()) {
            modes.merge(table.oid(), mode, BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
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
