/**
 * Capacity that follows demand: {@code scale} says how large a pool should be, and this module has it so.
 *
 * <pre>{@code
 * Autoscaler capacity = new Autoscaler(surroundings);
 * FilterProvider filters = capacity.filterProvider();    // holds requests for a pool at zero
 * capacity.connect(proxy);
 *
 * capacity.prepare(frontDoor);                           // before each swap of the proxy
 * proxy.swap(snapshot);
 * capacity.open(frontDoor);                              // right after it
 * capacity.adopt(frontDoor);                             // when nothing can go wrong any more
 * }</pre>
 *
 * <h2>How a size comes about</h2>
 *
 * <ol>
 *   <li>A {@code Door} counts the requests of each scaled pool, and a {@code PoolLoadMeter} makes averages of them.
 *       Each node tells the store.
 *   <li>One node has the turn of the {@link io.headgate.autoscale.control.ScalingController}. {@code TargetSizer} asks
 *       the recommender what all of that needs, with what replicas use, a person wants, and {@code SiteReserve} keeps.
 *   <li>{@code Steering} makes an {@link io.headgate.autoscale.control.ScalingDecision} of it, one after the other,
 *       which is written down.
 *   <li>An {@link io.headgate.autoscale.control.Actuator} carries the order out.
 *   <li>Every node reads which orders are in force and where replicas are, and fills its pools.
 * </ol>
 *
 * <h2>How a pool sleeps</h2>
 *
 * <p>Its last replica leaves the pool, and the door closes in the same moment. The first request that comes is held,
 * and calls whoever has the turn. The new replica is probed a hundred times a second, enters the pool when it answers,
 * and the door opens when the proxy's own check has passed.
 *
 * <h2>Why it is so</h2>
 *
 * <ul>
 *   <li><b>An order is written before it is carried out</b>, and says how many replicas there are to be, not how many
 *       more. Whoever has the turn next repeats it, and nothing is done twice.
 *   <li><b>Endpoints of replicas are no revisions of the configuration.</b> They stand under the lease of the node that
 *       runs them, and go with it. A history of every replica would push out what people have changed.
 *   <li><b>A node without a store runs the same loop</b>, in a store of its own in memory.
 *   <li><b>Requests in progress are the default measure.</b> The front door knows them without asking anybody, and they
 *       grow when a pool gets slow.
 * </ul>
 */
@NullMarked
package io.headgate.autoscale;

import org.jspecify.annotations.NullMarked;
