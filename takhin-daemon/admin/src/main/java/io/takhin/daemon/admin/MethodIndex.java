package io.takhin.daemon.admin;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.json.Doc;
import java.util.List;

/** The reply to {@code GET /v1}. */
@Doc("The methods there are.")
record MethodIndex(@Doc("The methods.") List<Entry> methods) {

    static final MethodIndex CURRENT =
            new MethodIndex(AdminMethods.all().stream().map(Entry::of).toList());

    @Doc("One method.")
    record Entry(
            @Doc("Its name.") String name,
            @Doc("Where it is called.") String path,

            @Doc("Whether it only reads, and so answers GET too.")
            AdminMethod.Kind kind,

            @Doc("What it does.") String summary) {

        static Entry of(AdminMethod<?, ?> method) {
            return new Entry(method.name(), method.path(), method.kind(), method.summary());
        }
    }
}
