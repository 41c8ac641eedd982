/**
 * Renders self-contained HTML pages and SVG charts, such as the reports of drills and backtests.
 *
 * <p>{@link io.headgate.report.PageTemplate} fills a Mustache template with a record or a map and escapes every value.
 * {@link io.headgate.report.Chart} draws an image, which may also be a file of its own; {@link
 * io.headgate.report.ResponsiveChart} draws a chart that adapts to the width of a page. A module keeps its templates in
 * {@code src/main/resources/templates}, under names that are unique in the whole program.
 *
 * <h2>Design notes</h2>
 *
 * <p>The engine is JMustache: one small jar that depends on the JDK only and interprets templates, so it needs neither
 * a build step nor a compiler at run time. Its templates are not type-checked. A name that the model lacks therefore
 * fails the rendering, and each template needs a test that renders it.
 */
@NullMarked
package io.headgate.report;

import org.jspecify.annotations.NullMarked;
