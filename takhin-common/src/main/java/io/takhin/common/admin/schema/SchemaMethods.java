package io.takhin.common.admin.schema;

import static io.takhin.common.admin.AdminMethod.Kind.CHANGE;
import static io.takhin.common.admin.AdminMethod.Kind.READ;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.List;

/** The methods of the schema registry. */
public final class SchemaMethods {

    public static final AdminMethod<SchemaList.Request, SchemaList.Reply> LIST = new AdminMethod<>(
            "schema.list",
            SchemaList.Request.class,
            SchemaList.Reply.class,
            READ,
            "Lists the subjects of the schema registry by name.");

    public static final AdminMethod<SchemaGet.Request, SchemaGet.Reply> GET = new AdminMethod<>(
            "schema.get",
            SchemaGet.Request.class,
            SchemaGet.Reply.class,
            READ,
            "Returns a version of a subject, or the schema with an id.");

    public static final AdminMethod<SchemaCheck.Request, SchemaCheck.Reply> CHECK = new AdminMethod<>(
            "schema.check",
            SchemaCheck.Request.class,
            SchemaCheck.Reply.class,
            READ,
            "Checks whether a subject would accept a schema.");

    public static final AdminMethod<SchemaDiff.Request, SchemaDiff.Reply> DIFF = new AdminMethod<>(
            "schema.diff",
            SchemaDiff.Request.class,
            SchemaDiff.Reply.class,
            READ,
            "Compares two schemas of a subject.");

    public static final AdminMethod<SchemaRegister.Request, SchemaRegister.Reply> REGISTER = new AdminMethod<>(
            "schema.register",
            SchemaRegister.Request.class,
            SchemaRegister.Reply.class,
            CHANGE,
            "Adds schemas to subjects, and sets compatibility levels.");

    public static final AdminMethod<SchemaDelete.Request, SchemaDelete.Reply> DELETE = new AdminMethod<>(
            "schema.delete",
            SchemaDelete.Request.class,
            SchemaDelete.Reply.class,
            CHANGE,
            "Deletes subjects or a version.");

    public static final AdminMethod<SchemaImport.Request, SchemaImport.Reply> IMPORT = new AdminMethod<>(
            "schema.import",
            SchemaImport.Request.class,
            SchemaImport.Reply.class,
            CHANGE,
            "Adds the schemas of another registry with their ids.");

    private SchemaMethods() {}

    /** All methods, in the order of the reference. */
    public static List<AdminMethod<?, ?>> all() {
        return List.of(LIST, GET, CHECK, DIFF, REGISTER, DELETE, IMPORT);
    }

    /** The error for a request to a node whose registry is off. */
    public static TakhinException off() {
        return TakhinException.of(ErrorCode.REFUSED, "the schema registry is off")
                .withHint("set schemaRegistry.listen on all nodes, for instance to 127.0.0.1, and restart them");
    }
}
