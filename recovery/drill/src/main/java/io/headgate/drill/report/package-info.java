/**
 * The result of a drill run, and its presentation.
 *
 * <p>{@code DrillReport} and {@code RunRecord} are stored as JSON, and may be read by a different release than the one
 * that wrote them. {@code DrillVerdict} summarizes a report, {@code ClientImpact} interprets the canary's measurements,
 * and {@code DrillPage} renders a self-contained HTML page. The terminal report shares the verdict,
 * {@code ReportDetails} and {@code ReportTime} with that page, so both show the same wording and values.
 */
@NullMarked
package io.headgate.drill.report;

import org.jspecify.annotations.NullMarked;
