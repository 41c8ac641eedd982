/**
 * {@code headgate coordination}: prints which of Headgate's operations need coordination between nodes
 * ({@code CoordinationTable}), and checks a user's claims about other designs ({@code ClaimCommands}).
 *
 * <p>{@code ClaimsFile} reads the claims. A claim about a built-in object becomes a {@code BuiltInFinding}. For an
 * object that the file defines, {@code ObjectDefinitionReader} compiles the expressions, {@code ObjectInterpreter}
 * presents them to the search as a {@code ReplicatedObject}, and the result is a {@code DefinedFinding}.
 */
@NullMarked
package io.headgate.cli.coordination;

import org.jspecify.annotations.NullMarked;
