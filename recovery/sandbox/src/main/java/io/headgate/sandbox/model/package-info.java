/**
 * The types that describe a sandbox, shared by its owner and its egress stub.
 *
 * <p>The caller supplies {@code SandboxSettings}, with {@code StubResponse}s and {@code IpNetwork}s, and an
 * {@code ApplicationSpec} for each application. {@code SandboxDirectory} defines where a sandbox keeps its files.
 */
@NullMarked
package io.headgate.sandbox.model;

import org.jspecify.annotations.NullMarked;
