/**
 * Bounds the CPU, time and memory of statements, so that they harm neither other sessions nor the node's traffic.
 * {@link io.headgate.sql.session.resources.CpuScheduler} and {@link io.headgate.sql.session.resources.QueryMemoryPool}
 * belong to the node, and a {@link io.headgate.sql.session.resources.StatementGuard} to a session.
 */
@NullMarked
package io.headgate.sql.session.resources;

import org.jspecify.annotations.NullMarked;
