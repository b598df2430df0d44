package io.takhin.common.admin.member;

import io.takhin.common.admin.debug.Redaction;
import io.takhin.common.json.Doc;
import java.util.List;

/** Method node.config. */
public final class NodeConfig {

    private NodeConfig() {}

    @Doc("No parameters.")
    public record Request() {}

    @Doc("The settings with which a node runs.")
    public record Reply(
            @Doc("The id of the answering node.") String nodeId,
            @Doc("Every key of its configuration.") List<Setting> settings) {}

    @Doc("A setting.")
    public record Setting(
            @Doc("The key.") String name,

            @Doc("Its value as it is written in the file, without secrets.")
            String value,

            @Doc("Its origin: a flag, a variable, a file with the line, --dev, default, or cluster for a value that"
                    + " the cluster has stored.")
            String origin) {

        /** A setting whose value may still have secrets, which are removed. */
        public static Setting redacted(String name, String value, Object origin) {
            boolean isSecret = !value.isEmpty() && name.matches("(?i).*(password|secret|token)");
            return new Setting(name, isSecret ? Redaction.REDACTED : Redaction.of(value), origin.toString());
        }
    }
}
