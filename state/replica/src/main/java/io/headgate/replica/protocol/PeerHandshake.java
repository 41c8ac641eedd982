package io.headgate.replica.protocol;

/**
 * The first frame of a connection between members, which identifies the cluster, the sender and the recipient.
 *
 * @param cluster the cluster's id
 * @param from the member that opened the connection, and the only one to speak on it
 * @param disk as in {@link MemberDirectoryEntry}
 * @param to the member it means to reach
 * @param format of the cluster, as far as the one who speaks has applied its log; who does not know it cannot listen
 */
public record PeerHandshake(long cluster, long from, long disk, long to, int format) {
    /** Of a member that has not read its disk yet, and of any in format 0. */
    public PeerHandshake(long cluster, long from, long disk, long to) {
        this(cluster, from, disk, to, /* format= */ 0);
    }

    /** This greeting to someone else. */
    public PeerHandshake to(long member) {
        return new PeerHandshake(cluster, from, disk, member, format);
    }

    /** This greeting with the number of the disk. */
    public PeerHandshake with(long number) {
        return new PeerHandshake(cluster, from, number, to, format);
    }

    /** This greeting in another format. */
    public PeerHandshake in(int later) {
        return new PeerHandshake(cluster, from, disk, to, later);
    }

    /**
     * Why the member that greets with this does not listen to the other, or an empty string.
     *
     * @param knownDisk the number of the other's disk as the directory has it, 0 if it has none
     */
    public String refuses(PeerHandshake other, long knownDisk) {
        if (other.cluster != cluster) {
            return "the peer belongs to cluster " + Long.toHexString(other.cluster) + ", but this is cluster "
                    + Long.toHexString(cluster);
        }
        if (other.to != from) {
            return "the peer wants to reach member " + Long.toHexString(other.to) + ", but this is member "
                    + Long.toHexString(from);
        }
        if (other.from == from || other.from == 0) {
            return "the peer claims to be member " + Long.toHexString(other.from);
        }
        return knownDisk == 0 || knownDisk == other.disk
                ? ""
                : "member " + Long.toHexString(other.from)
                        + " has a different data directory than before and has lost its durable state. Replace it with"
                        + " headgate store member replace.";
    }
}
