package io.takhin.daemon.kafka.access;

import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.security.SecurityChange.AlterAcls;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.Metadata;
import io.takhin.daemon.protocol.AclBindings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.RequestContext;

/** The APIs that manage ACLs. */
record AclHandlers(Metadata backend) {

    /** Kafka's message to requests for a change if no authorizer is configured. */
    private static final String DISABLED = "No Authorizer is configured.";

    private static final String NOTHING_TO_DESCRIBE = "No Authorizer is configured on the broker";

    /** DescribeAcls: lists the ACLs that match a filter. */
    public CompletableFuture<Reply> describe(RequestContext context, DescribeAclsRequest request) {
        var security = backend.metadata().security();
        if (security.authorization() == Authorization.OFF) {
            return Reply.now(request.getErrorResponse(0, new SecurityDisabledException(NOTHING_TO_DESCRIBE)));
        }
        var matching = security.acls().stream()
                .filter(AclBindings::exists)
                .map(AclBindings::of)
                .filter(request.filter()::matches)
                .toList();
        var data = new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(matching));
        return Reply.now(new DescribeAclsResponse(data, request.version()));
    }

    /** CreateAcls: creates all ACLs of a request, or none. */
    public CompletableFuture<Reply> create(RequestContext context, CreateAclsRequest request) {
        if (backend.metadata().security().authorization() == Authorization.OFF) {
            return Reply.now(request.getErrorResponse(0, new SecurityDisabledException(DISABLED)));
        }
        var acls = new ArrayList<Acl>();
        try {
            for (AclCreation creation : request.aclCreations()) {
                acls.add(AclBindings.acl(CreateAclsRequest.aclBinding(creation)));
            }
        } catch (IllegalArgumentException e) {
            return answer(request, new ApiError(Errors.INVALID_REQUEST, e.getMessage()));
        }
        return backend.changeSecurity(new AlterAcls(acls, List.of()), ChangeOptions.DEFAULT)
                .thenCompose(outcome -> answer(request, KafkaErrors.of(outcome)));
    }

    private static CompletableFuture<Reply> answer(CreateAclsRequest request, ApiError error) {
        var results = request.aclCreations().stream()
                .map(_ -> new AclCreationResult()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message()))
                .toList();
        return Reply.now(new CreateAclsResponse(new CreateAclsResponseData().setResults(results)));
    }

    /** DeleteAcls: deletes the ACLs that match the filters. */
    public CompletableFuture<Reply> delete(RequestContext context, DeleteAclsRequest request) {
        if (backend.metadata().security().authorization() == Authorization.OFF) {
            return Reply.now(request.getErrorResponse(0, new SecurityDisabledException(DISABLED)));
        }
        return backend.refresh(ChangeOptions.DEFAULT.timeout()).thenCompose(now -> switch (now) {
            case Outcome.Done<MetadataImage>(var image) ->
                deleteMatching(request, image.security().acls());
            case Outcome.Rejected<MetadataImage> _, Outcome.Unknown<MetadataImage> _ ->
                Reply.now(request.getErrorResponse(0, KafkaErrors.of(now).exception()));
        });
    }

    private CompletableFuture<Reply> deleteMatching(DeleteAclsRequest request, List<Acl> acls) {
        var matching = request.filters().stream()
                .map(filter -> acls.stream()
                        .filter(acl -> AclBindings.exists(acl) && filter.matches(AclBindings.of(acl)))
                        .toList())
                .toList();
        var all = matching.stream().flatMap(List::stream).distinct().toList();
        return backend.changeSecurity(new AlterAcls(List.of(), all), ChangeOptions.DEFAULT)
                .thenApply(outcome -> answer(request, matching, KafkaErrors.of(outcome)));
    }

    private static Reply answer(DeleteAclsRequest request, List<List<Acl>> matching, ApiError error) {
        var results = matching.stream()
                .map(acls -> new DeleteAclsFilterResult()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message())
                        .setMatchingAcls(acls.stream()
                                .map(acl -> DeleteAclsResponse.matchingAcl(AclBindings.of(acl), error))
                                .toList()))
                .toList();
        return Reply.of(
                new DeleteAclsResponse(new DeleteAclsResponseData().setFilterResults(results), request.version()));
    }
}
