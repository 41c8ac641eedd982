/** Scheduled backups of a store member. */
@NullMarked
package io.headgate.member.backup;

import org.jspecify.annotations.NullMarked;
