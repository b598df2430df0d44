/*
 * Elections in a Raft group of three voters whose disks lose acknowledged entries.
 * docs/design/models.md explains how to read and run this model.
 *
 * An election, and the replication of one entry, are single steps between two nodes; the third node may be down or
 * unreachable. The two messages that can outlive a loss are delayed: an acknowledgement, and a report of a log.
 */
#include "common.h"

/* The defects that can be planted, each with the property that it violates. */
mtype = {
    loss_is_torn_write,    /* violates leader_has_committed */
    lost_mark_is_no_loss,  /* violates leader_has_committed */
    suspect_campaigns,     /* violates leader_has_committed */
    bound_not_stored,      /* violates leader_has_committed */
    second_loss_replaces,  /* violates leader_has_committed */
    cleared_by_any_entry,  /* violates leader_has_committed */
    majority_reports,      /* violates leader_has_committed */
    earlier_leader_bounds, /* violates leader_has_committed */
    suspect_leader_bounds, /* violates leader_has_committed */
    report_before_loss,    /* violates leader_has_committed */
    reports_in_turn,       /* violates leader_has_committed */
    evidence_ignored,      /* violates leader_has_committed */
    no_review,             /* violates waits_only_for_lost */
    no_leader_bounds,      /* violates suspicion_ends */
    none
};

/* The properties. */
bool leader_has_committed = true; /* The newest leader has all committed entries. */
bool waits_only_for_lost = true;  /* If all nodes are up, they elect nobody only when an entry is in no log any more. */
bool suspicion_ends = true;       /* No log stays suspect under a leader that has committed an entry. */

#ifndef TERMS
#define TERMS 3
#endif
#ifndef ENTRIES
#define ENTRIES 2
#endif
#ifndef LOSSES
#define LOSSES 2
#endif
#define NODES 3
#define NOBODY 3

/* A position is one number, so that positions compare as in an election. */
#define Position(term_, index) ((term_) * 8 + (index))
#define TermOf(position) ((position) / 8)
#define ANY_INDEX 7

typedef Node {
    byte term;
    byte length;
    byte log[ENTRIES + 1]; /* the term of each entry, from index 1 on */
    byte last;             /* the position of the last entry */
    bool leads;
    byte acknowledged;     /* the highest index that a follower has acknowledged to this leader */
    byte led;              /* the last term in which the node has committed an entry as the leader */
    byte at_least;         /* The bounds of a suspect log; both are 0 if the log is not suspect. */
    byte at_most
};
Node node[NODES];
#define Last(n) node[n].last
#define Suspect(n) (node[n].at_most > 0)

/* What a node reports about its log. */
#define Reached(n) Max(node[n].at_least, Last(n))
#define Led(n) (Suspect(n) && !planted(suspect_leader_bounds) -> 0 : node[n].led)

/* A report that a node has received, and will use in its next review. */
typedef Report { byte from = NOBODY; byte to = NOBODY; byte last; byte reached; byte led };
Report report;

/* What really happened; no node knows this. */
byte committed;            /* the index of the last committed entry */
byte committed_term;       /* its term; by Raft's log matching, the two identify all committed entries */
byte losses;
bool unproven;             /* Entries were lost together with all evidence of them. */
#define HasCommitted(n) (node[n].length >= committed && node[n].log[committed] == committed_term)

/* Temporary values, which are 0 between steps. */
byte a, b, c, k, bound;

inline truncate(n, length_) {
    do
    :: node[n].length > length_ -> node[n].log[node[n].length] = 0; node[n].length--
    :: else -> break
    od;
    node[n].last = Position(node[n].log[length_], length_)
}
inline append(n, term_) { node[n].length++; node[n].log[node[n].length] = term_; node[n].last = Position(term_, node[n].length) }
inline follow(n, term_) { node[n].term = term_; node[n].leads = false; node[n].acknowledged = 0 }
inline get_report() { report.from = b; report.to = a; report.last = Last(b); report.reached = Reached(b); report.led = Led(b) }
inline forget_report() { report.from = NOBODY; report.to = NOBODY; report.last = 0; report.reached = 0; report.led = 0 }

/* ---- The voting rule ---- */

/* A node votes as if it had the longest log that it may have had. That includes the vote for itself. */
#define Grants(voter, candidate) (Last(candidate) >= Last(voter) && Last(candidate) >= node[voter].at_most)
#define Electable(candidate, voter) ((Grants(candidate, candidate) || planted(suspect_campaigns)) && Grants(voter, candidate))

#define HasLed(led_) (led_ > 0 && (led_ >= TermOf(node[a].at_most) || planted(earlier_leader_bounds)) && !planted(no_leader_bounds))
#define UNKNOWN 255

/*
 * Sets `bound` to a position at which a log has all that node `a` may have lost, or to UNKNOWN. The report of `b`
 * has arrived earlier, and `c` reports now or is absent.
 */
inline review(c_reports) {
    bound = (HasLed(report.led) -> report.last : UNKNOWN);
    if
    :: c_reports && HasLed(Led(c)) -> bound = Min(bound, Last(c))
    :: else
    fi;
    if
    :: HasLed(Led(a)) -> bound = Min(bound, Last(a))
    :: else
    fi;
    if
    :: bound == UNKNOWN && (c_reports || planted(majority_reports)) ->
        bound = Max(Last(a), report.last);
        bound = (c_reports -> Max(bound, Last(c)) : bound);
        /* If a majority had more than the best log, a committed entry may be lost. */
        if
        :: (Reached(a) > bound) + (report.reached > bound) + (c_reports && Reached(c) > bound) >= 2 &&
                !planted(evidence_ignored) -> bound = UNKNOWN
        :: else
        fi
    :: else
    fi;
    bound = (planted(no_review) -> UNKNOWN : bound);
    forget_report()
}

/* The log stops being suspect when it reaches the upper bound. */
inline update(n) {
    if
    :: Last(n) >= node[n].at_most -> node[n].at_least = 0; node[n].at_most = 0
    :: else
    fi
}

inline narrow() {
    printf("node %d reviews its log: the bound is term %d, index %d\n", a, TermOf(bound), bound % 8);
    node[a].at_least = Min(node[a].at_least, bound);
    node[a].at_most = Min(node[a].at_most, bound);
    update(a)
}

/* ---- Faults ---- */

/* The reports of a review are requested at once, so neither a restarted reviewer nor a restarted `c` continues it. */
inline restart() {
    follow(a, node[a].term);
    if
    :: (report.to == a -> !planted(report_before_loss) : report.from != a && !planted(reports_in_turn)) -> forget_report()
    :: else
    fi
}

/* Node `a` starts with only `k` entries. With an exact mark it knows where its log ended, and otherwise only its term. */
inline lose(exact) {
    printf("node %d LOSES its entries after index %d; exact mark: %d\n", a, k, exact);
    losses++;
    unproven = unproven || !exact && k < node[a].length;
    restart();
    bound = Last(a);
    truncate(a, k);
    if
    :: planted(second_loss_replaces) -> node[a].at_least = 0; node[a].at_most = 0
    :: else
    fi;
    if
    :: exact && !planted(loss_is_torn_write) ->
        node[a].at_least = Max(node[a].at_least, bound);
        node[a].at_most = Max(node[a].at_most, bound)
    :: !exact && !planted(lost_mark_is_no_loss) ->
        node[a].at_least = Max(node[a].at_least, Last(a));
        node[a].at_most = Max(node[a].at_most, Position(node[a].term, ANY_INDEX))
    :: else
    fi;
    update(a)
}

/* The promise ends when the last copy of a committed entry is lost, unless the nodes have evidence of all losses. */
#define KeepsCopy (k >= committed || !HasCommitted(a) || HasCommitted(b) || HasCommitted(c))

/* The leader `a` can send its entry k + 1 to `b`, which has the k entries before it. */
#define Matches(index) (index <= node[a].length && index <= node[b].length && node[a].log[index] == node[b].log[index])

#define AnyElectable (Electable(0, 1) || Electable(0, 2) || Electable(1, 0) || Electable(1, 2) || Electable(2, 0) || Electable(2, 1))
#define Best Max(Last(0), Max(Last(1), Last(2)))
#define IsComplete(n) (!node[n].leads || node[n].term < Max(node[0].term, Max(node[1].term, node[2].term)) || HasCommitted(n))

active proctype group() {
    d_step { node[0].term = 1; node[1].term = 1; node[0].leads = true };
    do
    :: atomic {
        /* Node `a` takes a step, with `b` as its peer. */
        if
        :: a = 0; b = 1; c = 2
        :: a = 0; b = 2; c = 1
        :: a = 1; b = 0; c = 2
        :: a = 1; b = 2; c = 0
        :: a = 2; b = 0; c = 1
        :: a = 2; b = 1; c = 0
        fi;
        if
        /* Raft. */
        :: d_step { Electable(a, b) && Max(node[a].term, node[b].term) < TERMS ->
            k = Max(node[a].term, node[b].term) + 1;
            printf("node %d is ELECTED in term %d by node %d\n", a, k, b);
            follow(a, k); follow(b, k);
            node[a].leads = true }
        :: d_step { b < c && node[a].leads && node[a].length < ENTRIES ->
            append(a, node[a].term);
            printf("node %d appends entry %d\n", a, node[a].length) }
        :: d_step { node[a].leads && node[b].term <= node[a].term && !Matches(node[a].length) ->
            do
            :: k < ENTRIES && Matches(k + 1) -> k++
            :: else -> break
            od;
            printf("node %d replicates entry %d to node %d\n", a, k + 1, b);
            follow(b, node[a].term);
            truncate(b, k);
            append(b, node[a].log[k + 1]);
            node[a].acknowledged = Max(node[a].acknowledged, k + 1);
            node[b].at_most = (planted(cleared_by_any_entry) -> 0 : node[b].at_most);
            update(b) }
        :: d_step { b < c && node[a].leads && node[a].log[node[a].acknowledged] == node[a].term ->
            printf("node %d COMMITS entry %d\n", a, node[a].acknowledged);
            check(leader_has_committed, node[a].acknowledged < committed || HasCommitted(a));
            if
            :: node[a].acknowledged > committed -> committed = node[a].acknowledged; committed_term = node[a].term
            :: else
            fi;
            node[a].led = node[a].term; node[a].acknowledged = 0 }

        /* The review of a suspect log. */
        :: d_step { (Suspect(a) || planted(report_before_loss)) && report.to == NOBODY ->
            printf("node %d gets the report of node %d\n", a, b);
            get_report() }
        :: report.to == a && report.from == b ->
            if :: k = true :: k = false fi;
            d_step {
                review(k);
                if
                :: bound < node[a].at_most -> narrow()
                :: else
                fi }

        /* Faults. */
        :: planted(bound_not_stored) && Suspect(a) ->
            d_step { printf("node %d restarts\n", a); restart(); node[a].at_most = 0; update(a) }
        :: b < c && losses < LOSSES && node[a].term > 0 ->
            do
            :: k < node[a].length -> k++
            :: break
            od;
            if
            :: d_step { k < node[a].length && (KeepsCopy || !unproven) -> lose(true) }
            :: d_step { KeepsCopy -> lose(false) }
            :: else
            fi

        /* All nodes are up, and review their logs until the bounds don't change. Can they elect a leader then? */
        :: a == 0 && b == 1 && !AnyElectable ->
            d_step {
                for (a : 0 .. NODES - 1) {
                    b = (a + 1) % NODES; c = (a + 2) % NODES;
                    get_report(); review(true);
                    k = k || bound < node[a].at_most
                }
                skip };
            if
            :: !k ->
                check(waits_only_for_lost, Max(Reached(0), Max(Reached(1), Reached(2))) > Best);
                printf("end: the Raft group waits for an operator\n")
            :: else
            fi
        :: node[a].leads && node[a].led == node[a].term && Matches(node[a].length) && node[b].term <= node[a].term ->
            d_step {
                /* The follower is the one that reviews. */
                k = a; a = b; b = k;
                get_report(); review(false);
                check(suspicion_ends, !Suspect(a) || bound <= Last(a)) };
            if
            :: losses == LOSSES && committed == ENTRIES && committed_term == TERMS -> printf("end: repaired after all losses\n")
            :: else
            fi
        :: else
        fi;
        d_step {
            a = 0; b = 0; c = 0; k = 0; bound = 0;
            check(leader_has_committed, IsComplete(0) && IsComplete(1) && IsComplete(2))
        }
    }
    od
}
