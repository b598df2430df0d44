package io.takhin.daemon.admin.security;

import io.takhin.common.admin.security.Quota;
import io.takhin.common.admin.security.QuotaAlter;
import io.takhin.common.admin.security.QuotaList;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.core.security.ClientQuota;
import io.takhin.daemon.core.security.SecurityChange.AlterQuota;
import io.takhin.daemon.port.Metadata;
import io.takhin.daemon.port.security.QuotaAddress;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Methods quota.list and quota.alter. */
public record QuotaHandlers(Metadata backend) {

    public QuotaList.Reply list(QuotaList.Request request, Call call) {
        return new QuotaList.Reply(call.read(backend.refresh(call.left())).security().quotas().stream()
                .map(ClientQuota::view)
                .toList());
    }

    public QuotaAlter.Reply alter(QuotaAlter.Request request, Call call) {
        var asked = request.quota();
        var clients = new ClientQuota(
                name(asked.user()), name(asked.clientId()), address(name(asked.address())), new TreeMap<>());
        var before = find(call.read(backend.refresh(call.left())).security().quotas(), clients);
        var alter =
                new AlterQuota(clients.user(), clients.clientId(), clients.address(), asked.limits(), request.remove());
        var security = call.change(backend.changeSecurity(alter, call.options(request.dryRun())));
        var after = find(security.quotas(), clients);
        var change =
                after.equals(before) ? Change.UNCHANGED : after.limits().isEmpty() ? Change.DELETED : Change.CHANGED;
        return new QuotaAlter.Reply(after.view(), change, request.dryRun());
    }

    private static ClientQuota find(List<ClientQuota> quotas, ClientQuota clients) {
        return quotas.stream().filter(clients::isForSame).findFirst().orElse(clients);
    }

    private static @Nullable String name(@Nullable String asked) {
        return Quota.OTHERS.equals(asked) ? ClientQuota.OTHERS : asked;
    }

    private static @Nullable String address(@Nullable String text) {
        try {
            return text == null ? null : QuotaAddress.of(text);
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(ErrorCode.USAGE, "\"" + text + "\" is not a valid IP address", e);
        }
    }
}
