/** Building blocks that compare, search and assemble bound expressions and plans. They know nothing about names. */
@NullMarked
package io.headgate.sql.bind.algebra;

import org.jspecify.annotations.NullMarked;
