package io.takhin.common.security;

import io.takhin.common.json.Doc;
import java.util.List;

@Doc("The user who has set a dead-letter config of a share group. Dead letters copy only records that the user may"
        + " read.")
public record ConfigRequester(
        @Doc("The id of the share group.") String group,
        @Doc("The name of the config.") String config,
        @Doc("The user's principal.") String principal,
        @Doc("The IP address of the user's client.") String address,

        @Doc("The user's groups at the identity provider when the config was set.")
        List<String> providerGroups) {

    /** Copies the list. */
    public ConfigRequester {
        providerGroups = List.copyOf(providerGroups);
    }
}
