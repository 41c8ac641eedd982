/**
 * Runs the commands that Markdown pages show, and says where the programs give something else than the page.
 *
 * <p>{@link io.headgate.testkit.pages.PageScript} reads a page into steps, {@link
 * io.headgate.testkit.pages.IsolatedShell} carries them out in a shell with a folder and a network of its own, {@link
 * io.headgate.testkit.pages.OutputComparison} compares. {@link io.headgate.testkit.pages.TryPages} is the command. Java
 * runs it from source, so that no build is needed to try a page.
 *
 * <h2>What a page looks like</h2>
 *
 * <p>As it always does. A reader sees no trace of what follows.
 *
 * <ul>
 *   <li>A block of {@code console} has commands, each after {@code "$ "}, and below each what it prints. All blocks of
 *       a page are typed into one shell, in their order. A command that shows nothing may print anything, but has to
 *       succeed.
 *   <li>A block of {@code sh} is a script that has to succeed.
 *   <li>A block with a file's name behind its language, {@code yaml front.yaml}, is written to that file.
 *   <li>{@code <!-- try: COMMANDS -->}, on one line or on several, is typed as well: what has to be the case before the
 *       next block, and needs no word on the page. If the next block is of {@code console} and has no command, it is
 *       what these commands print.
 *   <li>{@code ...} stands for any text in a line, and for any lines where it is alone on one. Times, ids, versions,
 *       sizes and the width of columns may differ. In a block of {@code console about} every number may.
 * </ul>
 */
@NullMarked
package io.headgate.testkit.pages;

import org.jspecify.annotations.NullMarked;
