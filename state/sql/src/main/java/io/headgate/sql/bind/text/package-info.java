/** The references that the binder finds in SQL text, and the editing of that text token by token. */
@NullMarked
package io.headgate.sql.bind.text;

import org.jspecify.annotations.NullMarked;
