/**
 * The fleet's shared configuration in the store, revision by revision. {@code ConfigRepository} reads and commits
 * revisions. Operators and programs make changes through {@code ConfigEditor}, which validates the whole configuration
 * as a node would.
 *
 * <h2>Adding a kind of change</h2>
 *
 * <p>Programs change the configuration with a {@code ConfigChange}: drain a site, replace a pool's endpoints, put or
 * remove an object. Whatever a change does not mention stays as its author wrote it. A new kind of change is one more
 * record there and one more case in {@code ConfigChangeApplier}. Do not build YAML anywhere else.
 *
 * <h2>Keys below {@code /headgate/config/}</h2>
 *
 * <ul>
 *   <li>{@code head}: the number and id of the latest revision. It is written last, and followers watch it.
 *   <li>{@code revisions/NUMBER}: a {@code StoredRevision}.
 *   <li>{@code objects/BATCH/KIND/NAME}: one object, never modified once written. A batch is the set of objects written
 *       for one change. Its carried files are in the batch {@code files-BATCH}; see
 *       {@code io.headgate.fleet.carry}.
 *   <li>{@code all/BATCH/PART}: the full list of objects of the revision with that id, if it has its own list.
 *   <li>{@code begun/BATCH}: marks a batch that is being written and has no revision yet.
 *   <li>{@code drains/SITE}: the owners of a site's drains; see {@code SiteDrainLedger}.
 *   <li>{@code default-policy}: makes the first revision include a rollout policy.
 *   <li>{@code rollout/}, {@code candidate/} and {@code analysis/}: staged rollouts; see {@code io.headgate.rollout}.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Objects are written once, and a revision names them.</b> Overwriting one key per object would be simpler,
 *       but an etcd transaction takes at most 128 keys, so a larger change would not be atomic. Here objects may be
 *       written beforehand, in as many transactions as needed, and have no effect until a revision names them. The
 *       revision and the head are one transaction at any size, which also takes a few small objects. Old revisions stay
 *       readable however the store is compacted.
 *   <li><b>A revision of many objects is a delta.</b> With the full list in each revision, changing one host of ten
 *       thousand would write 0.6 MB. A delta lists its changes and builds on the earlier revisions, back to one with a
 *       full list; {@code RevisionWriter} decides when to write such a list. A tree of lists shared between revisions
 *       would also work, but each change would write some KiB on each level, and nodes would have to fetch them. A
 *       delta reaches them with the revision itself.
 *   <li><b>Older releases read only full lists.</b> Full lists are therefore written while there are few objects, or
 *       while a node of such a release is present.
 *   <li><b>A gradual drain is a start time and a duration.</b> Each node computes from them how many clients have left.
 *       A drain thus needs one revision rather than a hundred, and a controller that stops leaves no site half drained.
 * </ul>
 */
@NullMarked
package io.headgate.fleet.config;

import org.jspecify.annotations.NullMarked;
