/** Rewrites of logical plans that are always worthwhile, and so need no costs. */
@NullMarked
package io.headgate.sql.plan.rewrite;

import org.jspecify.annotations.NullMarked;
