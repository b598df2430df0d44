package io.takhin.daemon.kafka.produce;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.requests.RequestContext;

/** Assigns producer ids and epochs to transactional producers (KIP-98). */
@FunctionalInterface
public interface TransactionalProducers {

    /** Handles a request. The transactional id is not empty. */
    CompletableFuture<InitProducerIdResponseData> init(RequestContext context, InitProducerIdRequestData request);
}
