package io.takhin.daemon.cluster.apply;

/** Faults that the simulation has to find; the fakes have them when they are told to. */
enum PlantedBug {
    /** The simulation of the code as it is. */
    NONE(""),
    /** A flush returns before the records are on the disk. */
    FLUSH_WITHOUT_SYNC("an intact disk lacks what was synced"),
    /** A producer is told of success before a majority has its records. */
    EARLY_ACKNOWLEDGEMENT("was acknowledged and is nowhere"),
    /** A follower confirms entries that the leader sends again before they are on its disk. */
    REPEATED_ENTRIES_CONFIRMED("lost a committed entry"),
    /** A snapshot does not have who wrote what. */
    SNAPSHOT_WITHOUT_PRODUCERS("differ after entry"),
    /** A snapshot claims the entry after its last one. */
    SNAPSHOT_TOO_NEW("differ after entry"),
    /** The Raft log is purged up to what was applied, whatever the newest snapshot has. */
    RAFT_LOG_PURGED_TOO_FAR("can't be applied"),
    /** Each replica decides by its own clock. */
    LOCAL_CLOCK("differ after entry"),
    /** A node that copies records is not sent the first of them. */
    COPY_WITH_A_GAP("has no records at offset");

    private final String symptom;

    PlantedBug(String symptom) {
        this.symptom = symptom;
    }

    /** What the simulation says when it finds it. */
    String symptom() {
        return symptom;
    }
}
