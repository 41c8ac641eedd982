package io.headgate.replica.protocol;

import io.headgate.store.MemberInfo;

/**
 * A member's entry in the replicated member directory: its name and addresses, and the id of its disk.
 *
 * @param member its learner flag says what it is to be; what it is the membership says
 * @param disk the number that its disk drew when it was empty; 0 until the member has told it. A member with another
 *     one has lost its disk, and all it had promised: nobody listens to it
 */
public record MemberDirectoryEntry(MemberInfo member, long disk) {
    /** What becomes of this entry when another one is put in its place: a disk that is known stays. */
    public MemberDirectoryEntry replacedBy(MemberDirectoryEntry next) {
        return disk == 0 ? next : new MemberDirectoryEntry(next.member, disk);
    }
}
