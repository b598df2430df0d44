package io.takhin.daemon.cluster.simulation;

/** Faults of the simulated parts, one for each invariant, which show that the invariants can fail. */
enum PlantedBug {
    /** The simulation of the code as it is. */
    NONE(""),
    /** The disks lose the first record of each partition without an error. */
    RECORDS_VANISH("lacks the record that was acknowledged"),
    /** The leaders of data groups refuse to change their members. */
    MEMBERS_NEVER_CHANGE("following the advice"),
    /** The leaders of data groups refuse appends. */
    APPENDS_REFUSED("health is green");

    private final String symptom;

    PlantedBug(String symptom) {
        this.symptom = symptom;
    }

    /** What the simulation says when it finds it. */
    String symptom() {
        return symptom;
    }
}
