/**
 * The path of {@code apply}, on the command line and in the admin API. {@code ChangeSubmitter} commits a change
 * directly or starts its rollout, as the policy and {@code StagingRules} determine.
 */
@NullMarked
package io.headgate.rollout.submit;

import org.jspecify.annotations.NullMarked;
