package io.takhin.common.admin.security;

import io.takhin.common.admin.topic.Change;
import io.takhin.common.json.Doc;

/** Method security.create-ca. */
public final class CaCreate {

    private CaCreate() {}

    @Doc("No parameters.")
    public record Request() {}

    @Doc("The cluster's certificate authority.")
    public record Reply(
            @Doc("created or unchanged.") Change change,
            @Doc("SHA-256 of its certificate, hexadecimal.") String hash) {}
}
