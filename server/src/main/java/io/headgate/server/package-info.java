/**
 * The entry point of the {@code headgate} program.
 *
 * <p>{@code Main} lists every command and builds only the one that is named, to keep start-up short. The commands are
 * in {@code io.headgate.cli} and its subpackages, except those that concern the program as a whole: help, version,
 * shell completion, and {@code train}, the training run for the JVM's AOT cache.
 *
 * <p>To follow {@code headgate run}, continue in {@code io.headgate.node}; for {@code headgate store serve}, in
 * {@code io.headgate.member}.
 */
@NullMarked
package io.headgate.server;

import org.jspecify.annotations.NullMarked;
