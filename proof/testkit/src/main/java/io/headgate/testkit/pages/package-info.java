/**
 * Tests the documentation: runs the commands that Markdown pages show, and reports where the output differs from the
 * page.
 *
 * <p>{@code PageScript} parses a page into steps, {@code IsolatedShell} runs them in a shell with its own directory and
 * network, and {@code OutputComparison} compares the output. {@code TryPages} is the command. Java runs it from source,
 * so testing a page needs no build.
 *
 * <h2>Page conventions</h2>
 *
 * <p>A page is ordinary Markdown, and none of these conventions is visible to its readers.
 *
 * <ul>
 *   <li>A {@code console} block contains commands, each after {@code "$ "} and followed by its output. All blocks of a
 *       page run in one shell, in order. A command shown without output may print anything, but must succeed.
 *   <li>An {@code sh} block is a script that must succeed.
 *   <li>A block with a file name after its language, such as {@code yaml front.yaml}, is written to that file.
 *   <li>{@code <!-- try: COMMANDS -->}, on one or several lines, is run too. Use it for set-up that the next block
 *       needs and that the page does not have to mention. If the next block is a {@code console} block without a
 *       command, it is the expected output of these commands.
 *   <li>{@code <!-- skip: REASON -->}, on the line before a block, keeps that block from being run.
 *   <li>{@code ...} matches any text within a line or, alone on a line, any number of lines. Times, ids, versions,
 *       sizes and column widths may differ. In a {@code console about} block every number may differ.
 * </ul>
 */
@NullMarked
package io.headgate.testkit.pages;

import org.jspecify.annotations.NullMarked;
