/**
 * Generates a first drill plan from the proxy configuration and from discovered PostgreSQL clusters.
 *
 * <p>{@code PlanDraft} is the entry point. Its output is a valid plan, in which comments that start with {@code TODO}
 * mark what only the user knows.
 */
@NullMarked
package io.headgate.drill.draft;

import org.jspecify.annotations.NullMarked;
