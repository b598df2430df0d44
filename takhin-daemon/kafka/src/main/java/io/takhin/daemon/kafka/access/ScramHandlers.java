package io.takhin.daemon.kafka.access;

import io.takhin.common.config.Limit;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.security.ScramKeys;
import io.takhin.daemon.core.security.SecurityChange.AlterUser;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.Metadata;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;

/** The APIs that manage users' SCRAM credentials (KIP-554). */
record ScramHandlers(Metadata backend) {

    /** Clients send at most 64 bytes, the length of a hash. */
    @Limit(of = "Salt, and salted password, in AlterUserScramCredentials, in bytes", value = "refused as invalid")
    private static final int BYTES_MAX = 1024;

    /** The changes of one user in a request. */
    private static final class Part {
        private final Map<String, ScramKeys> set = new HashMap<>();
        private final List<String> remove = new ArrayList<>();
        private ApiError problem = ApiError.NONE;
    }

    /** Adds one change from the request to the changes of its user. */
    private interface Step {
        void into(Part part) throws InvalidKeyException, NoSuchAlgorithmException;
    }

    /**
     * DescribeUserScramCredentials: lists the mechanisms and iterations of users' credentials, never the keys
     * (KIP-554).
     */
    public CompletableFuture<Reply> describe(RequestContext context, DescribeUserScramCredentialsRequest request) {
        var security = backend.metadata().security();
        var requested = request.data().users();
        var names = requested == null || requested.isEmpty()
                ? security.users().keySet().stream().toList()
                : requested.stream().map(UserName::name).toList();
        var seen = new HashSet<String>();
        var repeated = new HashSet<String>();
        names.stream().filter(name -> !seen.add(name)).forEach(repeated::add);
        var data = new DescribeUserScramCredentialsResponseData()
                .setResults(names.stream()
                        .distinct()
                        .map(name -> repeated.contains(name)
                                ? refused(
                                        name,
                                        Errors.DUPLICATE_RESOURCE,
                                        "Cannot describe SCRAM credentials for the same user twice in a single"
                                                + " request: " + name)
                                : result(security, name))
                        .toList());
        return Reply.now(new DescribeUserScramCredentialsResponse(data));
    }

    private static DescribeUserScramCredentialsResult result(SecurityState security, String name) {
        var keys = security.keysOf(name);
        if (keys.isEmpty()) {
            return refused(
                    name,
                    Errors.RESOURCE_NOT_FOUND,
                    "Attempt to describe a user credential that does not exist: " + name);
        }
        return new DescribeUserScramCredentialsResult()
                .setUser(name)
                .setCredentialInfos(keys.entrySet().stream()
                        .map(each -> new CredentialInfo()
                                .setMechanism(ScramMechanism.fromMechanismName(each.getKey())
                                        .type())
                                .setIterations(each.getValue().iterations()))
                        .toList());
    }

    private static DescribeUserScramCredentialsResult refused(String name, Errors error, String message) {
        return new DescribeUserScramCredentialsResult()
                .setUser(name)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    /**
     * AlterUserScramCredentials: sets and removes users' SCRAM credentials. Users are changed independently (KIP-554).
     */
    public CompletableFuture<Reply> alter(RequestContext context, AlterUserScramCredentialsRequest request) {
        var parts = new LinkedHashMap<String, Part>();
        request.data()
                .deletions()
                .forEach(deletion ->
                        add(parts, deletion.name(), part -> part.remove.add(mechanism(part, deletion.mechanism()))));
        request.data().upsertions().forEach(upsertion -> add(parts, upsertion.name(), part -> upsert(part, upsertion)));
        var principal = context.principal;
        if (principal.tokenAuthenticated() && parts.containsKey(principal.getName())) {
            // Otherwise a stolen token would be enough to take over the user. The request can't contain the old
            // password.
            parts.get(principal.getName()).problem = new ApiError(
                    Errors.UNACCEPTABLE_CREDENTIAL,
                    "Changing your own password requires a login with the current one, not with a token");
        }
        return Futures.each(parts.entrySet(), each -> change(each.getKey(), each.getValue()))
                .thenApply(all -> Reply.of(new AlterUserScramCredentialsResponse(
                        new AlterUserScramCredentialsResponseData().setResults(all))));
    }

    private static void add(Map<String, Part> parts, String user, Step step) {
        var part = parts.computeIfAbsent(user, _ -> new Part());
        try {
            if (user.isEmpty()) {
                throw new UnacceptableCredentialException("Username must not be empty");
            }
            step.into(part);
        } catch (ApiException e) {
            part.problem = ApiError.fromThrowable(e);
        } catch (InvalidKeyException | NoSuchAlgorithmException e) {
            part.problem = ApiError.fromThrowable(new UnacceptableCredentialException("invalid salted password"));
        }
    }

    private static void upsert(Part part, ScramCredentialUpsertion upsertion)
            throws InvalidKeyException, NoSuchAlgorithmException {
        var name = mechanism(part, upsertion.mechanism());
        if (upsertion.iterations() < ScramKeys.ITERATIONS_MIN) {
            throw new UnacceptableCredentialException("Too few iterations");
        }
        if (upsertion.iterations() > ScramKeys.ITERATIONS_MAX) {
            throw new UnacceptableCredentialException("Too many iterations");
        }
        var formatter = new ScramFormatter(
                org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(name));
        var salted = upsertion.saltedPassword();
        if (salted.length > BYTES_MAX || upsertion.salt().length > BYTES_MAX) {
            throw new UnacceptableCredentialException(
                    "A salt and a salted password have at most " + BYTES_MAX + " bytes");
        }
        part.set.put(
                name,
                new ScramKeys(
                        encoded(upsertion.salt()),
                        encoded(formatter.storedKey(formatter.clientKey(salted))),
                        encoded(formatter.serverKey(salted)),
                        upsertion.iterations()));
    }

    private static String mechanism(Part part, byte type) {
        var mechanism = ScramMechanism.fromType(type);
        if (mechanism == ScramMechanism.UNKNOWN) {
            throw new UnsupportedSaslMechanismException("Unknown SCRAM mechanism");
        }
        var name = mechanism.mechanismName();
        if (part.remove.contains(name) || part.set.containsKey(name)) {
            throw new DuplicateResourceException("A user credential cannot be altered twice in the same request");
        }
        return name;
    }

    private CompletableFuture<AlterUserScramCredentialsResult> change(String user, Part part) {
        if (part.problem.isFailure()) {
            return CompletableFuture.completedFuture(result(user, part.problem));
        }
        return backend.changeSecurity(new AlterUser(user, part.set, part.remove, null), ChangeOptions.DEFAULT)
                .thenApply(outcome -> result(user, error(outcome)));
    }

    private static ApiError error(Outcome<?> outcome) {
        var error = KafkaErrors.of(outcome);
        return error.is(Errors.RESOURCE_NOT_FOUND)
                ? new ApiError(error.error(), "Attempt to delete a user credential that does not exist")
                : error;
    }

    private static AlterUserScramCredentialsResult result(String user, ApiError error) {
        return new AlterUserScramCredentialsResult()
                .setUser(user)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private static String encoded(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
