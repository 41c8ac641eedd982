/**
 * {@code headgate cluster check}. {@code ClusterSurvey} does all the I/O and returns a {@code ClusterSnapshot}, from
 * which {@code ClusterChecklist} derives the findings. A rule that lacks its data reports {@code UNKNOWN}, and never
 * {@code PASSED}.
 */
@NullMarked
package io.headgate.cli.cluster.check;

import org.jspecify.annotations.NullMarked;
