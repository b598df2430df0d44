package io.takhin.daemon.cluster.placement;

/** Faults that the simulation has to find; the fakes have them when they are told to. */
enum PlantedBug {
    /** The simulation of the code as it is. */
    NONE(""),
    /** A node deletes its replica as soon as the placement lacks it. */
    REPLICA_DELETED_EARLY("is not on a majority"),
    /** A data group continues to append to the partitions that it has released. */
    RELEASE_IGNORED("accepts appends in"),
    /** The planner does not know the terms of the data groups. */
    TERMS_UNKNOWN("leader epoch");

    private final String symptom;

    PlantedBug(String symptom) {
        this.symptom = symptom;
    }

    /** What the simulation says when it finds it. */
    String symptom() {
        return symptom;
    }
}
