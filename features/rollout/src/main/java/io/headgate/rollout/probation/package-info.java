/**
 * Probation: the rollout of a standalone node, which serves a changed file as a candidate and compares it with its own
 * past.
 *
 * <ul>
 *   <li>{@code ProbationMachine} is the state: the accepted text, and the latest rollout. {@code ProbationStateFile}
 *       stores it.
 *   <li>{@code FileChange} decides whether a change needs probation, and {@code ProbationAnalysis} decides its result.
 *   <li>{@code FileProbation} runs these after each read and each interval, and {@code ServedVersions} activates what
 *       they choose.
 *   <li>{@code ProbationComponent} connects them to the node and to its operators.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Only the file's text is on probation.</b> Certificates and other referenced files are always the current
 *       ones, so a return to the accepted version reads its text again. A node that has no peers cannot tell an outage
 *       from a harmful change, and an outage must not bring back a certificate that is about to expire. The
 *       configuration in memory is the fallback, for when the operator has deleted a file that only it needs.
 *   <li><b>A probation is a rollout with one stage and one node,</b> so the gates, the stored record and the output are
 *       those of a fleet.
 *   <li><b>A probation is stored before its file is activated.</b> A process that finds a running one at its start
 *       knows that the previous process has died in it.
 *   <li><b>A new process has no past.</b> It therefore starts from the accepted text, and tries a changed file once it
 *       has a baseline. A handover waits for a running probation, so that clients do not see that detour.
 * </ul>
 */
@NullMarked
package io.headgate.rollout.probation;

import org.jspecify.annotations.NullMarked;
