package io.takhin.cli.output;

import io.takhin.common.admin.ChangeReport;
import io.takhin.common.json.RecordShape;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;

/**
 * Writes {@code "schemaVersion"} as the first member of the outermost object, and then {@code "changed"} if the record
 * derives it.
 */
final class Versioned extends JsonGeneratorDelegate {

    /** Increases only when a member changes its meaning; new members don't count. */
    static final int SCHEMA_VERSION = 1;

    private final Record document;
    private boolean written;

    Versioned(JsonGenerator delegate, Record document) {
        super(delegate);
        this.document = document;
    }

    /**
     * Whether a record is a {@code ChangeReport} without a {@code changed} component, so that this member must be
     * derived.
     */
    static boolean derivesChanged(Class<?> type) {
        return ChangeReport.class.isAssignableFrom(type)
                && RecordShape.of(type).components().stream()
                        .noneMatch(component -> component.name().equals("changed"));
    }

    @Override
    public JsonGenerator writeStartObject() {
        super.writeStartObject();
        if (!written) {
            written = true;
            writeNumberProperty("schemaVersion", SCHEMA_VERSION);
            if (derivesChanged(document.getClass())) {
                writeBooleanProperty("changed", ((ChangeReport) document).changed());
            }
        }
        return this;
    }
}
