----------------------------- MODULE LeasedRates -----------------------------
(***************************************************************************)
(* A limit of a rate and a burst, kept by many token buckets that never    *)
(* ask anybody on the way of a request.                                    *)
(*                                                                         *)
(* The limit holds over any length of time: together the holders admit no  *)
(* more than Rate times its ticks, plus Burst. `debt` counts that: it      *)
(* rises with each admission, falls by Rate in each tick, and is at most   *)
(* Burst exactly if no length of time so far has seen too much.            *)
(*                                                                         *)
(* An allocator divides rate and burst into shares. The newest share of    *)
(* each holder is a key in a store, with a version. A holder takes it up   *)
(* when it hears of it, and then confirms the version in a key of its own. *)
(* That key hangs on a lease. When the lease has ended, or before there is *)
(* one, the holder has only its floor, which is its own for ever.          *)
(*                                                                         *)
(* Only time creates tokens, Rate of them in a tick. So debt and tokens    *)
(* together never exceed Burst (Covered), however often shares move, and a *)
(* share need not rest for a window before it moves, as in LeasedShares.   *)
(*                                                                         *)
(* Tokens move with shares. A holder whose bucket shrinks releases tokens  *)
(* and reports them with its confirmation. The allocator collects them in  *)
(* a pool, and delivers them with a share that grows. Conserving tokens is *)
(* not enough: while one is under way, time could refill the place that it *)
(* has left. So each token occupies a part of the burst that no bucket can *)
(* refill. Those that a holder keeps beyond the size of its bucket, its    *)
(* savings, have no such part, and decay at the whole Rate instead.        *)
(*                                                                         *)
(* A process may resume from a snapshot of its tokens. The limit is then   *)
(* exceeded by at most what it has admitted or released since (`excess`).  *)
(* A clean stop or a handover is a Snapshot after which it does neither.   *)
(*                                                                         *)
(* Clocks run at 1 to Fast ticks in a tick of true time, and may change    *)
(* all the time. A fast clock fills a bucket faster than true time pays    *)
(* for, so that a rate counts Fast times. The store's clock may end a      *)
(* lease after Duration / Fast, so that the holder's must.                 *)
(*                                                                         *)
(* The allocator divides shares by what is in the store, and its write is  *)
(* a transaction that fails if another has become allocator. Only the pool *)
(* is in its memory, and is lost in a Takeover.                            *)
(*                                                                         *)
(* Source: J. Turner, "New Directions in Communications" (1986), for the   *)
(* bucket; C. Gray, D. Cheriton, "Leases" (1989).                          *)
(***************************************************************************)
EXTENDS Integers, FiniteSets, Sequences

--------------------------------- MODULE Bucket ---------------------------------
\* What LeasedRates looks like to who is protected by the limit: one bucket.
EXTENDS Integers

CONSTANTS BucketRate, BucketBurst

VARIABLE level

Init == level = 0

Admit == level < BucketBurst /\ level' = level + 1

Tick == level' = IF level > BucketRate THEN level - BucketRate ELSE 0

Spec == Init /\ [][Admit \/ Tick]_level
=================================================================================

CONSTANTS
    Holders,
    Rate,           \* admissions per tick, of all holders together
    Burst,          \* admissions at once, of all holders together
    Duration,       \* of a lease, in ticks of the store's clock
    Fast,           \* how many ticks the fastest clock makes in one tick of the slowest
    Floors,         \* per holder the share that it has without a lease
    MaxVersions,    \* how many shares each holder is given
    MaxTerms,       \* how many leases each holder takes: one more for each that is lost, and for each restart
    Renewing,       \* the holders that renew their leases
    Features,       \* which of "full-start", "idle-credit", "release", "snapshot" and "takeover" a model includes
    Removed         \* the names of the conditions to leave out

VARIABLES
    term,       \* per holder the number of its lease; one that starts again takes another
    adopted,    \* per holder the version of the share that it uses, 0 before there is one
    tokens,     \* per holder how many it may admit at once: its bucket and its savings
    left,       \* per holder how long it may count on its lease, on its own clock
    renewal,    \* per holder the request to renew that is under way: its age on its clock, and whether it was granted
    released,   \* per holder the tokens that it gave up when it adopted its version
    snapshot,   \* per holder the tokens in its snapshot, if any, and how many it has spent since
    shares,     \* per holder every share it was given, by version, with the tokens that were delivered with it
    confirmed,  \* per holder the version that the store knows it has taken up
    reported,   \* per holder the release that came with this confirmation
    kept,       \* per holder which of its leases the store knows, and what that has left on the store's clock
    unclaimed,  \* the tokens that the store shows to be unowned: those of a new limit, or of a time without shares
    pool,       \* the tokens that the allocator may deliver
    collected,  \* per holder the last version whose release the allocator has dealt with
    stalePool,  \* what the previous allocator still has in its pool; 0 unless a condition is removed
    debt,       \* what really happened: admissions that time has not paid for
    excess      \* the tokens that were spent and then restored from a snapshot

allocator == <<unclaimed, pool, collected, stalePool>>

vars == <<term, adopted, tokens, left, renewal, released, snapshot, shares, confirmed, reported, kept, allocator,
          debt, excess>>

Guard(name, condition) == name \in Removed \/ condition

Effect(name, after, before) == IF name \in Removed THEN before ELSE after

Min(a, b) == IF a < b THEN a ELSE b

Max(numbers) == CHOOSE n \in numbers : \A m \in numbers : m <= n

Less(n, by) == IF n > by THEN n - by ELSE 0

RECURSIVE Sum(_, _)
Sum(f, keys) == IF keys = {} THEN 0 ELSE LET k == CHOOSE k \in keys : TRUE IN f[k] + Sum(f, keys \ {k})

NoRenewal == [age |-> 0, state |-> "none"]

NoSnapshot == [exists |-> FALSE, tokens |-> 0, spent |-> 0]

FloorRates == Sum([h \in Holders |-> Floors[h].rate], Holders)

FloorBursts == Sum([h \in Holders |-> Floors[h].burst], Holders)

\* How long a holder may count on a lease from when it asked for it.
Counted == Effect("lease-leaves-margin", Duration \div Fast, Duration)

Init ==
    /\ term = [h \in Holders |-> 1]
    /\ adopted = [h \in Holders |-> 0]
    /\ tokens = [h \in Holders |-> IF "full-start" \in Features THEN Floors[h].burst ELSE 0]
    /\ left = [h \in Holders |-> 0]
    /\ renewal = [h \in Holders |-> NoRenewal]
    /\ released = [h \in Holders |-> 0]
    /\ snapshot = [h \in Holders |-> NoSnapshot]
    /\ shares = [h \in Holders |-> <<>>]
    /\ confirmed = [h \in Holders |-> 0]
    /\ reported = [h \in Holders |-> 0]
    /\ kept = [h \in Holders |-> [term |-> 0, left |-> 0]]
    /\ unclaimed = IF "full-start" \in Features THEN Burst - FloorBursts ELSE 0
    /\ pool = 0
    /\ collected = [h \in Holders |-> 0]
    /\ stalePool = 0
    /\ debt = 0
    /\ excess = 0

-----------------------------------------------------------------------------
(* A holder.                                                               *)

\* What h uses, having taken up a version, with so much of its lease left: its floor, and the share on top.
InForce(h, version, remains) ==
    IF version = 0 \/ ~Guard("share-ends-with-lease", remains > 0) THEN Floors[h]
    ELSE [rate |-> Floors[h].rate + shares[h][version].rate,
          burst |-> Floors[h].burst + shares[h][version].burst]

\* The snapshots after h has parted with n tokens.
Spent(h, n) == IF snapshot[h].exists THEN [snapshot EXCEPT ![h].spent = Min(@ + n, Burst)] ELSE snapshot

Admit(h, n) ==
    /\ Guard("admits-by-token", tokens[h] >= n)
    /\ tokens' = [tokens EXCEPT ![h] = Less(@, n)]
    /\ snapshot' = Spent(h, Effect("admission-outdates-snapshot", n, 0))
    /\ debt' = debt + n
    /\ UNCHANGED <<term, adopted, left, renewal, released, shares, confirmed, reported, kept, allocator, excess>>

\* Says that it is there, under a lease of its own.
Join(h) ==
    /\ kept[h].term # term[h]
    /\ kept' = [kept EXCEPT ![h] = [term |-> term[h], left |-> Duration]]
    /\ left' = [left EXCEPT ![h] = Counted]
    /\ UNCHANGED <<term, adopted, tokens, renewal, released, snapshot, shares, confirmed, reported, allocator,
                   debt, excess>>

Ask(h) ==
    /\ h \in Renewing
    /\ renewal[h] = NoRenewal
    /\ kept[h].term = term[h]
    /\ renewal' = [renewal EXCEPT ![h] = [age |-> 0, state |-> "asked"]]
    /\ UNCHANGED <<term, adopted, tokens, left, released, snapshot, shares, confirmed, reported, kept, allocator,
                   debt, excess>>

\* The answer to a renewal comes, however late.
Learn(h) ==
    /\ renewal[h].state = "granted"
    /\ left' = [left EXCEPT ![h] = Less(Counted, Effect("lease-counts-from-asking", renewal[h].age, 0))]
    /\ renewal' = [renewal EXCEPT ![h] = NoRenewal]
    /\ UNCHANGED <<term, adopted, tokens, released, snapshot, shares, confirmed, reported, kept, allocator,
                   debt, excess>>

\* The most that h may release when it adopts a version.
Releasable(h, version) ==
    LET freed == Less(InForce(h, adopted[h], left[h]).burst, InForce(h, version, left[h]).burst)
    IN IF "release" \in Features THEN Min(tokens[h], Effect("release-fits-the-freed-part", freed, Burst)) ELSE 0

\* Takes up a share, and releases n tokens.
AdoptVersion(h, version, n) ==
    /\ Guard("version-is-adopted-once", version > adopted[h])
    /\ Guard("share-names-its-lease", shares[h][version].term = term[h])
    /\ LET grown == Less(InForce(h, version, left[h]).burst, InForce(h, adopted[h], left[h]).burst)
           delivered == IF Guard("delivery-ends-with-lease", left[h] > 0) THEN shares[h][version].tokens ELSE 0
           gained == Effect("grown-bucket-starts-empty", delivered, grown)
       IN tokens' = [tokens EXCEPT ![h] = @ - Effect("release-leaves-the-bucket", n, 0) + gained]
    /\ adopted' = [adopted EXCEPT ![h] = version]
    /\ released' = [released EXCEPT ![h] = n]
    /\ snapshot' = Spent(h, Effect("release-outdates-snapshot", n, 0))
    /\ UNCHANGED <<term, left, renewal, shares, confirmed, reported, kept, allocator, debt, excess>>

\* It may have heard of the share late, when there is a newer one.
Adopt(h) ==
    \E version \in Max({1, adopted[h]})..Len(shares[h]) :
        \E n \in 0..Releasable(h, version) : AdoptVersion(h, version, n)

\* The answer to a renewal is lost, or nobody waits for it any more.
Forget(h) ==
    /\ renewal[h] # NoRenewal
    /\ renewal' = [renewal EXCEPT ![h] = NoRenewal]
    /\ UNCHANGED <<term, adopted, tokens, left, released, snapshot, shares, confirmed, reported, kept, allocator,
                   debt, excess>>

NextTerm(h) ==
    /\ term' = [term EXCEPT ![h] = @ + 1]
    /\ adopted' = [adopted EXCEPT ![h] = 0]
    /\ left' = [left EXCEPT ![h] = 0]
    /\ renewal' = [renewal EXCEPT ![h] = NoRenewal]
    /\ released' = [released EXCEPT ![h] = 0]

\* The lease is lost. The process goes on with its floor and its savings, and may join under another one.
Lose(h) ==
    /\ term[h] < MaxTerms
    /\ NextTerm(h)
    /\ UNCHANGED <<tokens, snapshot, shares, confirmed, reported, kept, allocator, debt, excess>>

Confirm(h) ==
    /\ kept[h].term = term[h]
    /\ kept[h].left > 0
    /\ confirmed' = [confirmed EXCEPT ![h] = Effect("confirms-what-it-uses", Max({@, adopted[h]}), Len(shares[h]))]
    /\ reported' = [reported EXCEPT ![h] = IF adopted[h] > confirmed[h] THEN released[h] ELSE @]
    /\ UNCHANGED <<term, adopted, tokens, left, renewal, released, snapshot, shares, kept, allocator, debt, excess>>

Snapshot(h) ==
    /\ "snapshot" \in Features
    /\ term[h] < MaxTerms
    /\ snapshot' = [snapshot EXCEPT ![h] = [exists |-> TRUE, tokens |-> tokens[h], spent |-> 0]]
    /\ UNCHANGED <<term, adopted, tokens, left, renewal, released, shares, confirmed, reported, kept, allocator,
                   debt, excess>>

\* The process ends and another takes its place, which knows nothing but its floor.
Restart(h) ==
    /\ term[h] < MaxTerms
    /\ NextTerm(h)
    /\ tokens' = [tokens EXCEPT ![h] = Effect("restarted-bucket-is-empty", 0, Floors[h].burst)]
    /\ snapshot' = [snapshot EXCEPT ![h] = NoSnapshot]
    /\ UNCHANGED <<shares, confirmed, reported, kept, allocator, debt, excess>>

\* A restart from the snapshot, which stays until it is replaced.
Resume(h) ==
    /\ term[h] < MaxTerms
    /\ snapshot[h].exists
    /\ NextTerm(h)
    /\ tokens' = [tokens EXCEPT ![h] = snapshot[h].tokens]
    /\ excess' = excess + Min(snapshot[h].spent, snapshot[h].tokens)
    /\ UNCHANGED <<snapshot, shares, confirmed, reported, kept, allocator, debt>>

-----------------------------------------------------------------------------
(* The store and the allocator.                                            *)

Renew(h) ==
    /\ renewal[h].state = "asked"
    /\ Guard("ended-lease-stays-ended", kept[h].left > 0)
    /\ kept' = [kept EXCEPT ![h].left = Duration]
    /\ renewal' = [renewal EXCEPT ![h].state = "granted"]
    /\ UNCHANGED <<term, adopted, tokens, left, released, snapshot, shares, confirmed, reported, allocator,
                   debt, excess>>

\* The versions that h may use for all that the store knows: the confirmed one, and all after it.
MayBeUsed(h, given) ==
    LET first == IF confirmed[h] = 0 THEN 1 ELSE confirmed[h]
        unconfirmed == Effect("unconfirmed-shares-count", first..Len(given), {Len(given)} \ {0})
    IN {v \in unconfirmed : given[v].term = kept[h].term /\ kept[h].left > 0}

\* What h takes of the rate or the burst at most, given these shares.
Most(h, given, floor, part(_)) ==
    Effect("floors-are-reserved", floor, 0) + Max({0} \cup {part(given[v]) : v \in MayBeUsed(h, given)})

RateOf(share) == share.rate

BurstOf(share) == share.burst

Bursts(given) == [h \in Holders |-> Most(h, given[h], Floors[h].burst, BurstOf)]

\* Whether the store shows a release of h whose part of the burst is still free.
IsReported(h) ==
    /\ reported[h] > 0
    /\ confirmed[h] \in MayBeUsed(h, shares[h])
    /\ Guard("release-is-of-newest-version", confirmed[h] = Len(shares[h]))

HasRelease(h) == IsReported(h) /\ collected[h] < confirmed[h]

Collect(h) ==
    /\ IsReported(h)
    /\ Guard("release-is-collected-once", collected[h] < confirmed[h])
    /\ pool' = pool + reported[h]
    /\ collected' = [collected EXCEPT ![h] = confirmed[h]]
    /\ UNCHANGED <<term, adopted, tokens, left, renewal, released, snapshot, shares, confirmed, reported, kept,
                   unclaimed, stalePool, debt, excess>>

\* Another node becomes the allocator. It cannot know which of the reported releases have been delivered.
Takeover ==
    /\ "takeover" \in Features
    /\ pool' = stalePool
    /\ stalePool' = Effect("pool-ends-with-leadership", 0, pool)
    /\ collected' = Effect("takeover-skips-old-releases", confirmed, [h \in Holders |-> 0])
    /\ UNCHANGED <<term, adopted, tokens, left, renewal, released, snapshot, shares, confirmed, reported, kept,
                   unclaimed, debt, excess>>

Available == Max({pool, unclaimed})

MayGive(h) ==
    /\ kept[h].left > 0
    /\ Len(shares[h]) < MaxVersions[h]
    /\ Guard("collects-before-giving", \A i \in Holders : ~HasRelease(i))

\* The most that may be delivered to h with a share of this burst.
Deliverable(h, burst) ==
    LET growth == Less(burst, Most(h, shares[h], 0, BurstOf))
    IN IF Available = 0 THEN 0 ELSE Min(Available, Effect("delivery-fits-the-growth", growth, Burst))

\* Gives h a share and delivers n tokens with it.
GiveShare(h, rate, burst, n) ==
    LET given == [shares EXCEPT ![h] = Append(@, [term |-> kept[h].term, rate |-> rate, burst |-> burst, tokens |-> n])]
        counted == Effect("rate-allows-for-drift", Fast, 1)
        others == Effect("old-share-ends-first", Holders, {h})
        rates == [i \in others |-> Most(i, given[i], Floors[i].rate, RateOf)]
        taken == Sum(Bursts(given), others)
        rest == Available - Effect("delivery-leaves-the-pool", n, 0)
    IN /\ Guard("rates-fit-the-limit", Sum(rates, others) * counted <= Rate)
       /\ Guard("bursts-fit-the-limit", taken <= Burst)
       /\ shares' = given
       /\ pool' = Effect("pool-fits-the-free-part", Min(rest, Less(Burst, taken)), rest)
       /\ unclaimed' = Effect("unowned-tokens-are-claimed-once", 0, unclaimed)
       /\ UNCHANGED <<term, adopted, tokens, left, renewal, released, snapshot, confirmed, reported, kept,
                      collected, stalePool, debt, excess>>

\* Any division that fits is allowed; which is best is not asked here.
Give(h) ==
    /\ MayGive(h)
    /\ \E rate \in 0..Rate, burst \in 0..Burst : \E n \in 0..Deliverable(h, burst) : GiveShare(h, rate, burst, n)

-----------------------------------------------------------------------------
(* Time.                                                                   *)

\* n ticks of true time pass, in which the clocks of the holders and of the store make so many.
Elapse(n, ticks, storeTicks) ==
    LET Remains(h) == Less(left[h], ticks[h])
        Refilled(h) ==
            LET filled == tokens[h] + InForce(h, adopted[h], left[h]).rate * ticks[h]
                size == InForce(h, adopted[h], Remains(h)).burst
                savings == Less(Effect("savings-decay", filled - Rate * n, tokens[h]), size)
            IN IF filled <= size THEN filled ELSE size + savings
        Older(r, by) == IF r = NoRenewal THEN r ELSE [r EXCEPT !.age = Min(@ + by, Duration)]
        isIdle == Guard("idle-time-has-no-shares", \A h \in Holders : MayBeUsed(h, shares[h]) = {})
        credit == Less(Rate, Effect("idle-credit-spares-floors", FloorRates * Fast, 0)) * n
    IN /\ left' = [h \in Holders |-> Remains(h)]
       /\ tokens' = [h \in Holders |-> Refilled(h)]
       /\ renewal' = [h \in Holders |-> Older(renewal[h], ticks[h])]
       /\ snapshot' = [h \in Holders |->
                          [snapshot[h] EXCEPT !.tokens = Less(@, Effect("snapshot-decays", Rate * n, 0))]]
       /\ kept' = [h \in Holders |-> [kept[h] EXCEPT !.left = Less(@, storeTicks)]]
       /\ unclaimed' = IF "idle-credit" \in Features /\ isIdle
                       THEN Min(unclaimed + credit, Burst - FloorBursts)
                       ELSE unclaimed
       /\ debt' = Less(debt, Rate * n)
       /\ UNCHANGED <<term, adopted, released, shares, confirmed, reported, pool, collected, stalePool, excess>>

Next ==
    \/ \E h \in Holders :
        \/ Admit(h, 1) \/ Join(h) \/ Ask(h) \/ Renew(h) \/ Learn(h) \/ Forget(h) \/ Lose(h)
        \/ Adopt(h) \/ Confirm(h) \/ Snapshot(h) \/ Restart(h) \/ Resume(h)
        \/ Collect(h) \/ Give(h)
    \/ Takeover
    \/ \E ticks \in [Holders -> 1..Fast], storeTicks \in 1..Fast : Elapse(1, ticks, storeTicks)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

(***************************************************************************)
(* The holders, the allocator and the store together are one bucket.       *)
(***************************************************************************)
Abstract == INSTANCE Bucket WITH BucketRate <- Rate, BucketBurst <- Burst, level <- debt

Refines == Abstract!Spec

\* Over any length of time no more than the limit is admitted, plus what was restored after it had been spent.
WithinLimit == debt <= Burst + excess

\* The tokens on their way to h, or from h to the pool, that can still arrive.
UnderWay(h) ==
    LET usable == MayBeUsed(h, shares[h])
        pending == {v \in adopted[h] + 1..Len(shares[h]) :
                        shares[h][v].tokens > 0 /\ shares[h][v].term = term[h] /\ v \in usable}
        isUnreported == released[h] > 0 /\ adopted[h] > confirmed[h] /\ adopted[h] = Len(shares[h])
                        /\ adopted[h] \in usable
    IN Sum([v \in pending |-> shares[h][v].tokens], pending)
        + (IF isUnreported THEN released[h] ELSE 0)
        + (IF HasRelease(h) THEN reported[h] ELSE 0)

\* Whatever may still be admitted without a refill fits, too.
Covered == debt + Available + Sum([h \in Holders |-> tokens[h] + UnderWay(h)], Holders) <= Burst + excess

TypeOK ==
    /\ \A h \in Holders :
        /\ term[h] \in 1..MaxTerms
        /\ adopted[h] \in 0..Len(shares[h])
        /\ tokens[h] \in 0..Burst + excess
        /\ left[h] \in 0..Duration
        /\ renewal[h] \in [age : 0..Duration, state : {"none", "asked", "granted"}]
        /\ released[h] \in 0..Burst
        /\ snapshot[h] \in [exists : BOOLEAN, tokens : 0..Burst + excess, spent : 0..Burst]
        /\ \A v \in 1..Len(shares[h]) :
            shares[h][v] \in [term : 1..MaxTerms, rate : 0..Rate, burst : 0..Burst, tokens : 0..Burst]
        /\ reported[h] \in 0..Burst
        /\ collected[h] \in 0..confirmed[h]
        /\ confirmed[h] \in 0..Len(shares[h])
        /\ kept[h] \in [term : 0..MaxTerms, left : 0..Duration]
    /\ unclaimed \in 0..Burst
    /\ pool \in 0..Burst
    /\ stalePool = 0
    /\ debt \in 0..Burst + excess
=============================================================================
