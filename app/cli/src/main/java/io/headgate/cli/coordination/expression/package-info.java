/**
 * Compiles and evaluates the expressions of a claims file, which are written in CEL, the Common Expression Language.
 * Only this package uses cel-java.
 *
 * <p>An {@code ExpressionScope} declares variables and compiles text into a {@code CelExpression}. Values cross the
 * package's boundary in the plain Java form that {@code CelValues} describes.
 */
@NullMarked
package io.headgate.cli.coordination.expression;

import org.jspecify.annotations.NullMarked;
