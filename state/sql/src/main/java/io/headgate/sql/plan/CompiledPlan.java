package io.headgate.sql.plan;

import io.headgate.sql.execute.PlanNode;

/** An operator, and the layout of its rows. */
record CompiledPlan(PlanNode node, RowLayout layout) {}
