/*
 * The handover of one partition between data groups, its recovery, and the fate of its log on one node.
 * docs/design/models.md explains how to read and run this model.
 *
 * Raft is assumed to be correct, so a data group is the list of its committed entries. One node is modelled with its
 * replicas, snapshots and files. The other nodes appear only as the majorities that they form and the copies that they
 * supply.
 */
#include "common.h"

/* The defects that can be planted, each with the property that it violates. */
mtype = {
    no_release,               /* violates one_writer */
    no_lease,                 /* violates one_writer */
    late_adopt,               /* violates one_writer */
    update_during_step,       /* violates keeps_acknowledged */
    merge_back,               /* violates ends_writable */
    release_before_metadata,  /* violates ends_writable */
    no_release_snapshot,      /* violates majority_has_records */
    no_adopt_snapshot,        /* violates majority_has_records */
    move_before_adopt,        /* violates majority_has_records */
    move_before_snapshot,     /* violates majority_has_records */
    older_snapshot_cuts,      /* violates majority_has_records */
    lagging_group_writes,     /* violates serves_prefix */
    history_ignored,          /* violates serves_prefix */
    snapshot_claims_nothing,  /* violates no_false_damage */
    copying_is_damage,        /* violates no_false_damage */
    only_owner_commits,       /* violates no_false_damage */
    released_takes_nothing,   /* violates no_false_damage */
    equal_generations,        /* violates ends_clean */
    recovery_reads_one_group, /* violates recovers_all */
    survivor_copies,          /* violates majority_has_records */
    retired_target_deletes,   /* violates majority_has_records */
    manifest_has_no_owner,    /* violates keeps_last_copy */
    delete_while_lost,        /* violates keeps_last_copy */
    leftover_stays,           /* violates ends_clean */
    none
};

/* The properties. */
bool one_writer = true;           /* At most one data group accepts appends. */
bool keeps_acknowledged = true;   /* The data group that clients use has all acknowledged records. */
bool majority_has_records = true; /* A node that is part of every majority never has to copy records. */
bool serves_prefix = true;        /* What the node serves is a prefix of the current history. */
bool no_false_damage = true;      /* The node reports no damage, since its disk is intact. */
bool recovers_all = true;         /* A recovery continues from the newest generation that the survivor has. */
bool keeps_last_copy = true;      /* The node destroys no record that may be the last copy. */
bool ends_writable = true;        /* When nothing is left to do, the partition accepts appends. */
bool ends_clean = true;           /* Then the node has the whole log if it should have it, and no files otherwise. */

#define RECORDS 2 /* the largest end offset */
#define A 0
#define B 1
#define C 2
#define GROUPS 3
#define NOBODY 3

/* ---- The data groups ---- */

/* What a data group knows about the partition after an entry. The history counts the recoveries. */
typedef Claim { unsigned has : 1; unsigned released : 1; unsigned generation : 2; unsigned history : 1; unsigned end : 2 };

/* Index 0 stands for the node's newest snapshot, and the committed entries after it follow. */
#define ENTRIES 6
Claim entries[GROUPS * ENTRIES];
byte last[GROUPS];
bool lost[GROUPS]; /* The data group has lost its majority. */
#define Entry(g, index) entries[(g) * ENTRIES + index]
#define Latest(g) Entry(g, last[g])
#define Accepts(g) (Latest(g).has && (!Latest(g).released || planted(no_release)) && (!lost[g] || planted(no_lease)))

inline set(to, has_, released_, generation_, history_, end_) {
    to.has = has_; to.released = released_; to.generation = generation_; to.history = history_; to.end = end_
}
#define assign_claim(to, from) set(to, from.has, from.released, from.generation, from.history, from.end)

inline commit(g, has_, released_, generation_, history_, end_) {
    set(Entry(g, last[g] + 1), has_, released_, generation_, history_, end_);
    last[g]++
}

/* ---- The metadata ---- */

byte home = A;        /* the data group to which clients are directed */
byte generation;
byte unused = B;      /* the lowest number that no data group has had */
byte target = NOBODY; /* the target of the stored handover step, whose source is `home` */
byte phase;           /* how far that step has come: */
#define STORED 0
#define KNOWN 1       /* A majority of the source's nodes has the step. */
#define RELEASING 2
#define ADOPTING 3
byte acknowledged;    /* the number of acknowledged records in the current history */
bit recovered;
byte cut;             /* the offset from which the recovery has continued */
bool paused;          /* A majority was lost, and no operator has acknowledged a recovery yet. */

/* ---- The node ---- */

bool hosted[GROUPS]; /* The node has a replica of the data group. */
byte applied[GROUPS];
#define Applied(g) Entry(g, applied[g])
#define Snapshot(g) Entry(g, 0)
bool needed;         /* The node is part of every majority, because another node is down or has been removed. */

#define MISSING 0
#define COPYING 1
#define WHOLE 2
#define RELEASED 3
typedef Log {
    unsigned state : 2; unsigned history : 1; unsigned generation : 2; unsigned group : 2; /* the owner */
    unsigned end : 2;
    unsigned rewritten : 2 /* Bit n says that record n was written after the recovery. */
};
Log log;  /* as the process sees it */
Log disk; /* as of the last commit of its manifest */
#define Below(offset) ((1 << (offset)) - 1)
#define Rewritten(history, end) (history -> Below(end) & ~Below(cut) : 0)
#define Owns(g, state_) (log.group == g && log.state == state_ && hosted[g] && Applied(g).has)
#define Serves (Owns(home, WHOLE) && !lost[home])

inline assign_log(to, from) {
    to.state = from.state; to.history = from.history; to.generation = from.generation; to.group = from.group;
    to.end = from.end; to.rewritten = from.rewritten
}
inline commit_log() { assign_log(disk, log) }
inline truncate(offset) { log.end = offset; log.rewritten = log.rewritten & Below(offset) }

/* ---- The fate of the log ---- */

byte newest = A; /* the data group with the newest claim on this node */
Claim claim;     /* its claim */
byte i;

/* A step that makes a claim says which data group makes it, and on which basis. */
byte claimant = NOBODY;
byte basis;
#define OWN_SNAPSHOT 1 /* a start */
#define ENTRY 2        /* an Adopt */
#define INSTALL 3      /* the leader's snapshot */
#define RECOVERY 4     /* the Adopt of a recovery, on the survivor */
bool replaced;         /* This start finds another directory, so a report of damage is true. */

/* The highest generation wins; of two equal ones, that of the later data group. */
inline find_newest() {
    newest = NOBODY;
    set(claim, false, false, 0, 0, 0);
    for (i : 0 .. GROUPS - 1) {
        if
        :: hosted[i] && Applied(i).has && Applied(i).generation >= claim.generation &&
                !(planted(equal_generations) && claim.has && Applied(i).generation == claim.generation) &&
                !(planted(older_snapshot_cuts) && !recovered && Applied(i).released) ->
            newest = i; assign_claim(claim, Applied(i))
        :: else
        fi
    }
}

inline take(state_) { log.state = state_; log.history = claim.history; log.generation = claim.generation; log.group = newest }

inline begin_copy() {
    check(no_false_damage, replaced || basis != OWN_SNAPSHOT || log.state == COPYING && !planted(copying_is_damage));
    check(majority_has_records, !needed || lost[newest] || newest != home && newest != target)
}

#define HasLaterOwner (log.state != MISSING && log.history >= claim.history && \
    (log.generation > claim.generation || log.generation == claim.generation && log.group > newest))

/* Decides what the newest claim does to the log, and does it. As in the table of docs/design/partition-logs.md, the first matching row counts. */
inline fate() {
    if
    :: HasLaterOwner && !planted(manifest_has_no_owner) && !(planted(older_snapshot_cuts) && !recovered) ->
        printf("  fate: RETAIN for a later owner\n")
    :: log.state != MISSING && log.history != claim.history && (basis != RECOVERY || planted(survivor_copies)) &&
            !planted(history_ignored) ->
        printf("  fate: COPY from the start, because the log has another history\n");
        if
        :: claim.end > 0 && !claim.released -> begin_copy()
        :: else
        fi;
        truncate(0); take(COPYING); commit_log()
    :: claim.released ->
        printf("  fate: RETAIN, released\n");
        if
        :: !planted(released_takes_nothing) -> take(RELEASED)
        :: else
        fi
    :: log.end < claim.end ->
        printf("  fate: COPY from %d to %d\n", log.end, claim.end);
        begin_copy(); take(COPYING)
    :: log.end > claim.end ->
        printf("  fate: TRUNCATE to %d\n", claim.end);
        /* Only a start keeps nothing in the trash, since the Raft log will write the records again. */
        check(keeps_last_copy, basis != OWN_SNAPSHOT || log.state == COPYING || log.end <= Latest(newest).end);
        truncate(claim.end); take(WHOLE); commit_log()
    :: else -> take(WHOLE) /* SERVE */
    fi
}

/* A log without a claim is deleted once the partition is served elsewhere. */
#define Claims(g) (hosted[g] && (Applied(g).has || Snapshot(g).has && !Snapshot(g).released && !planted(snapshot_claims_nothing)))
#define Deletable (log.state != MISSING && !Claims(A) && !Claims(B) && !Claims(C) && \
    (!hosted[home] || planted(no_adopt_snapshot)) && (!paused || planted(delete_while_lost)) && !planted(leftover_stays))

/* ---- Steps of the node ---- */

inline append(g) { log.rewritten = log.rewritten | Applied(g).history << log.end; log.end = Min(log.end + 1, RECORDS) }

#define Next(g) Entry(g, applied[g] + 1)
inline apply(g) {
    printf("node: data group %d applies an entry\n", g);
    if
    :: !Applied(g).has && Next(g).has ->
        claimant = g; basis = (recovered && needed -> RECOVERY : ENTRY)
    :: Next(g).end > Applied(g).end && Owns(g, WHOLE) ->
        check(no_false_damage, log.end == Applied(g).end);
        append(g)
    :: Next(g).end > Applied(g).end && log.state == WHOLE && planted(lagging_group_writes) -> append(g)
    :: Next(g).released && Owns(g, WHOLE) -> log.state = RELEASED
    :: else
    fi;
    applied[g]++
}

/* Makes the applied state the snapshot, and drops the entries before it. */
inline purge(g) {
    for (i : 0 .. ENTRIES - 1) {
        if
        :: i + applied[g] <= last[g] -> assign_claim(Entry(g, i), Entry(g, i + applied[g]))
        :: else -> set(Entry(g, i), false, false, 0, 0, 0)
        fi
    }
    last[g] = last[g] - applied[g];
    applied[g] = 0
}

/* The log is committed first, also by a data group that does not own it. */
inline take_snapshot(g) {
    printf("node: data group %d takes a snapshot\n", g);
    if
    :: log.group == g || !planted(only_owner_commits) -> commit_log()
    :: else
    fi;
    purge(g)
}

/* A copy continues at the end of the log, and compares nothing. */
inline copy(g) {
    printf("node: data group %d copies the records up to offset %d\n", g, Applied(g).end);
    log.rewritten = log.rewritten | Rewritten(Applied(g).history, Applied(g).end) & ~Below(log.end);
    log.end = Applied(g).end;
    log.state = WHOLE
}

inline crash() {
    printf("node: CRASHES and returns to its snapshots\n");
    applied[A] = 0; applied[B] = 0; applied[C] = 0;
    assign_log(log, disk);
    basis = OWN_SNAPSHOT
}

inline delete_log() { truncate(0); log.state = MISSING; log.history = 0; log.generation = 0; log.group = 0; commit_log() }

inline leave(g) {
    printf("node: removes its replica of data group %d\n", g);
    hosted[g] = false;
    if
    :: planted(retired_target_deletes) && log.group == g && lost[g] -> delete_log()
    :: else
    fi
}

/* ---- Commands of the metadata leader. A data group decides them by its own state alone. ---- */

inline release(g) {
    if
    :: Latest(g).has && !Latest(g).released -> commit(g, true, true, Latest(g).generation, Latest(g).history, Latest(g).end)
    :: else
    fi
}

/* A data group that has forgotten the partition still knows the generation in which it lost it. */
inline adopt(g, generation_, history_, end_) {
    if
    :: !Latest(g).has && (Latest(g).generation < generation_ || planted(late_adopt)) ->
        commit(g, true, false, generation_, history_, end_)
    :: else
    fi
}

inline start_step(to) { target = to; hosted[target] = hosted[home]; phase = STORED }

/* Replaces the data group that has lost its majority, and cancels its handover. */
inline recover() {
    recovered = true;
    start_step(unused); unused++;
    adopt(target, generation + 1, 1, cut);
    phase = ADOPTING
}

#define Stepping (target != NOBODY && !lost[target])
/* A wait for a majority may end without this node, unless the node is needed. */
#define HasSnapshot(g) (!needed || last[g] == 0)

/* The steps that exist once for each data group. The survivor applies nothing more in an abandoned data group. */
#define PROGRESS(g) \
    :: d_step { applied[g] < last[g] && !(lost[g] && recovered && needed) -> apply(g) } \
    :: d_step { applied[g] > 0 -> take_snapshot(g) } \
    :: d_step { Owns(g, COPYING) && !lost[g] -> copy(g) } \
    :: d_step { hosted[g] && lost[g] && recovered && g != home -> leave(g) } \
    :: d_step { g != home && g != target && !lost[g] && Latest(g).released -> \
        printf("data group %d forgets the partition\n", g); commit(g, false, false, generation, 0, Latest(g).end) }
#define CHANCE(g) \
    :: d_step { g < home && hosted[g] -> leave(g) } \
    :: d_step { applied[g] < last[g] && !needed && !lost[g] -> \
        printf("node: data group %d installs the leader's snapshot\n", g); \
        applied[g] = last[g]; purge(g); claimant = g; basis = INSTALL }
/* Of a data group without a replica on this node, only the latest state matters. */
#define COLLAPSE(g) if :: !hosted[g] && last[g] > 0 -> applied[g] = last[g]; purge(g) :: else fi

active proctype cluster() {
    d_step { set(Snapshot(A), true, false, 0, 0, 0); hosted[A] = true; find_newest(); take(WHOLE); commit_log() };
    do
    :: atomic {
        if
        :: true -> /* What must happen sooner or later. The condition keeps the `else` below to these steps. */
            if
            PROGRESS(A) PROGRESS(B) PROGRESS(C)
            :: d_step { Deletable ->
                printf("  fate: DELETE\n");
                check(keeps_last_copy, !paused || log.end == 0);
                delete_log() }

            /* The handover. */
            :: d_step { Stepping && phase == STORED ->
                printf("leader: most nodes of the source have the step\n"); phase = KNOWN }
            :: d_step { Stepping && phase == KNOWN ->
                printf("leader: Release in data group %d\n", home); release(home); phase = RELEASING }
            :: d_step { Stepping && phase == RELEASING && (HasSnapshot(home) || planted(no_release_snapshot)) ->
                printf("leader: Adopt in data group %d\n", target);
                adopt(target, generation + 1, Latest(home).history, Latest(home).end); phase = ADOPTING }
            :: d_step { Stepping && phase == ADOPTING && (HasSnapshot(target) || planted(no_adopt_snapshot)) ->
                printf("leader: directs clients to data group %d\n", target);
                acknowledged = (lost[home] -> cut : acknowledged);
                home = target; target = NOBODY; phase = STORED; generation++ }

            /* The recovery. */
            :: d_step { lost[home] && !recovered && hosted[home] ->
                printf("recovery: takes snapshots on this node, and continues from them\n");
                commit_log(); purge(A); purge(B); purge(C);
                /* If the survivor's log is still being copied, the records that it lacks are lost too. */
                cut = (planted(recovery_reads_one_group) && newest != home -> 0 : Min(claim.end, log.end));
                recover();
                check(recovers_all, cut == Min(claim.end, log.end));
                needed = true }
            :: lost[home] && !recovered ->
                do :: cut < acknowledged -> cut++ :: break od;
                printf("recovery: continues from another node at offset %d\n", cut);
                d_step { recover() }
            :: d_step { paused && !lost[home] -> printf("operator: acknowledges the recovery\n"); paused = false }

            :: else -> /* Nothing is left to do. */
                check(ends_writable, Accepts(home));
                check(ends_clean, (hosted[home] -> Serves && log.end == acknowledged : log.state == MISSING));
                if
                :: hosted[home] && !recovered && home == C && log.end == RECORDS -> printf("end: handed over twice\n")
                :: hosted[home] && log.rewritten > 0 && cut > 0 -> printf("end: recovered, with old and new records\n")
                :: !hosted[home] && home != A -> printf("end: handed over and moved away\n")
                :: else
                fi
            fi

        /* What may happen: requests of clients, and decisions of the planner. */
        CHANCE(A) CHANCE(B) CHANCE(C)
        :: d_step { log.state != MISSING -> printf("node: commits the log\n"); commit_log() }
        :: d_step { Accepts(home) && Latest(home).end < RECORDS ->
            printf("client: appends\n");
            commit(home, true, Latest(home).released, Latest(home).generation, Latest(home).history, Latest(home).end + 1);
            acknowledged++ }
        :: d_step { target == NOBODY && !lost[home] && unused < GROUPS ->
            printf("planner: hands the partition over to data group %d\n", unused); start_step(unused); unused++ }
        :: d_step { target == NOBODY && !lost[home] && hosted[home] ->
            printf("planner: moves data group %d away\n", home); leave(home); needed = false }
        :: d_step { target == NOBODY && !lost[home] && hosted[home] && !needed &&
                (Snapshot(home).has && disk.state == WHOLE && disk.group == home ||
                planted(move_before_snapshot) && Serves || planted(move_before_adopt)) ->
            printf("planner: removes another replica, so this node is needed\n"); needed = true }

        /* What may happen: faults. */
        :: d_step { crash() }
        :: d_step { Stepping && phase > KNOWN && !lost[home] ->
            printf("a new metadata leader repeats the step\n"); phase = KNOWN }
        :: d_step { generation > 0 && !lost[A] -> printf("a deposed leader's Release reaches data group 0\n"); release(A) }
        :: d_step { generation > 1 && !lost[B] -> printf("a deposed leader's Adopt reaches data group 1\n"); adopt(B, 1, 0, 0) }
        :: d_step { Stepping && phase == STORED ->
            printf("a recovery of the metadata loses the step\n"); hosted[target] = false; target = NOBODY; unused-- }
        :: d_step { !paused && !recovered && unused < GROUPS ->
            printf("data group %d LOSES its majority\n", home);
            lost[home] = true; lost[(target == NOBODY -> home : target)] = true; paused = true; needed = false }
        :: d_step { recovered && !paused && !needed && hosted[home] && Snapshot(home).has && !Snapshot(home).released && target == NOBODY ->
            printf("node: gets a log directory from before the recovery\n");
            disk.state = WHOLE; disk.generation = 0; disk.history = 0; disk.group = A; disk.end = RECORDS; disk.rewritten = 0;
            replaced = true; crash() }

        /* Steps that only a defect allows. */
        :: planted(release_before_metadata) && Stepping && phase == STORED ->
            d_step { printf("leader: Release in data group %d\n", home); release(home) }
        :: planted(update_during_step) && Stepping && Latest(target).has ->
            d_step { printf("an update of the topic makes the target forget\n"); commit(target, false, false, generation + 1, 0, 0) }
        :: planted(merge_back) && target == NOBODY && home == B && !lost[A] && !lost[B] && !Latest(A).has && hosted[A] && hosted[B] ->
            d_step { printf("planner: hands the partition back to data group 0\n"); start_step(A); unused = GROUPS }
        fi;

        /* If the step has made the newest claim, the fate of the log is decided. Then the invariants are checked. */
        d_step {
            COLLAPSE(A); COLLAPSE(B); COLLAPSE(C);
            find_newest();
            if
            :: claim.has && (basis == OWN_SNAPSHOT || claimant == newest) -> fate()
            :: else
            fi;
            if
            :: basis == INSTALL && Owns(claimant, COPYING) -> copy(claimant); commit_log()
            :: basis == INSTALL -> commit_log()
            :: else
            fi;
            claimant = NOBODY; basis = 0; replaced = false;
            check(one_writer, Accepts(A) + Accepts(B) + Accepts(C) <= 1);
            check(keeps_acknowledged, lost[home] || Latest(home).has && Latest(home).end == acknowledged);
            check(serves_prefix, !Serves || log.end <= acknowledged && log.rewritten == Rewritten(recovered, log.end))
        }
    }
    od
}
