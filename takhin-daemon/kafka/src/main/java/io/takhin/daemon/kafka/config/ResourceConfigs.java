package io.takhin.daemon.kafka.config;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.ConfigChange;
import io.takhin.daemon.port.security.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.ApiError;

/** The configs of one resource type. Thread-safe. */
public interface ResourceConfigs {

    ConfigResource.Type type();

    /** All configs of a resource, by name. */
    Outcome<List<DescribedConfig>> describe(String resource);

    /**
     * Describes many resources for one request. Resources with equal configs share one list, so that the memory and
     * time for thousands of topics stay small. Used by one thread.
     */
    default Function<String, Outcome<List<DescribedConfig>>> describeMany() {
        return this::describe;
    }

    /**
     * As {@link #describe}, but includes all changes that completed before the call. Use it as the basis of a change.
     */
    default CompletableFuture<Outcome<List<DescribedConfig>>> newest(String resource) {
        return CompletableFuture.completedFuture(describe(resource));
    }

    /** Changes configs of a resource. They are in effect when the future completes. */
    CompletableFuture<ApiError> alter(Caller caller, String resource, ConfigChange change, boolean validateOnly);
}
