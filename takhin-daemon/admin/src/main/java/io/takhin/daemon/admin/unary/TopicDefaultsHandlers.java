package io.takhin.daemon.admin.unary;

import io.takhin.common.admin.topic.Change;
import io.takhin.common.admin.topic.TopicDefaults;
import io.takhin.common.admin.topic.TopicSetDefaults;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.util.Map;
import java.util.TreeMap;

/** Methods topic.defaults and topic.set-defaults, which translate between topic configs and broker configs. */
public record TopicDefaultsHandlers(Backend backend, TopicConfigRules rules) {

    public TopicDefaults.Reply list(TopicDefaults.Request request, Call call) {
        return new TopicDefaults.Reply(current(call));
    }

    public TopicSetDefaults.Reply set(TopicSetDefaults.Request request, Call call) {
        if (request.set().isEmpty() && request.remove().isEmpty()) {
            throw TakhinException.of(ErrorCode.USAGE, "no defaults to set or remove");
        }
        TopicChangeHandlers.requireKnown(rules, request.remove());
        var before = current(call);
        var after = new TreeMap<>(before);
        after.putAll(request.set());
        request.remove().forEach(after::remove);
        var problem = rules.problem(after);
        if (problem.isPresent()) {
            throw TakhinException.of(ErrorCode.USAGE, problem.get());
        }
        var change = brokerChange(request);
        call.change(backend.alterNodeConfigs(ClusterControl.ALL_NODES, change, call.options(request.dryRun())));
        var differences = TopicChangeHandlers.differences(before, after);
        var warning = !request.dryRun() && !differences.isEmpty() && backend.wasChangedWithoutRestorePoint(null, -1)
                ? "no restore point was stored before the change of the default retention, so the backup may lack the"
                        + " newest records; see takhin backup status"
                : null;
        return new TopicSetDefaults.Reply(
                differences.isEmpty() ? Change.UNCHANGED : Change.CHANGED, request.dryRun(), differences, warning);
    }

    private Map<String, String> current(Call call) {
        return rules.defaultsIn(call.read(backend.refresh(call.left())).control());
    }

    private ConfigChange brokerChange(TopicSetDefaults.Request request) {
        // Several broker configs can set one default, such as log.retention.ms and log.retention.hours.
        var remove = rules.brokerNames().entrySet().stream()
                .filter(names -> request.remove().contains(names.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        try {
            return new ConfigChange(rules.brokerConfigs(request.set()), remove);
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(ErrorCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }
}
