package io.takhin.daemon.kafka.config;

import io.takhin.daemon.port.ConfigChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/** The result of applying incremental operations to the current configs. */
sealed interface IncrementalChange {

    /** The resulting change. */
    record Valid(ConfigChange change) implements IncrementalChange {}

    /** The operations are invalid. */
    record Invalid(ApiError error) implements IncrementalChange {}

    static IncrementalChange of(Collection<AlterableConfig> operations, List<DescribedConfig> now) {
        var known = now.stream().collect(Collectors.toMap(DescribedConfig::name, Function.identity()));
        Map<String, String> set = new HashMap<>();
        List<String> remove = new ArrayList<>();
        var seen = new HashSet<String>();
        for (var operation : operations) {
            var name = operation.name();
            var type = AlterConfigOp.OpType.forId(operation.configOperation());
            if (!seen.add(name)) {
                return invalid(Errors.INVALID_REQUEST, "config " + name + " is changed twice");
            }
            if (type == null) {
                return invalid(Errors.INVALID_REQUEST, "unknown operation " + operation.configOperation());
            }
            if (type != AlterConfigOp.OpType.DELETE && operation.value() == null) {
                return invalid(Errors.INVALID_REQUEST, "config " + name + " has no value");
            }
            switch (type) {
                case SET -> set.put(name, operation.value());
                case DELETE -> remove.add(name);
                case APPEND, SUBTRACT -> {
                    var config = known.get(name);
                    if (config == null) {
                        return invalid(Errors.INVALID_CONFIG, "config " + name + " is unknown or not set");
                    }
                    if (config.type() != ConfigType.LIST) {
                        return invalid(Errors.INVALID_CONFIG, "config " + name + " is not a list");
                    }
                    set.put(name, list(config.value(), operation.value(), type == AlterConfigOp.OpType.APPEND));
                }
            }
        }
        return new Valid(new ConfigChange(set, remove));
    }

    private static String list(String now, String change, boolean append) {
        var elements = new ArrayList<>(elements(now));
        for (var element : elements(change)) {
            elements.remove(element);
            if (append) {
                elements.add(element);
            }
        }
        return String.join(",", elements);
    }

    private static List<String> elements(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::trim)
                .filter(element -> !element.isEmpty())
                .toList();
    }

    private static IncrementalChange invalid(Errors error, String message) {
        return new Invalid(new ApiError(error, message));
    }
}
