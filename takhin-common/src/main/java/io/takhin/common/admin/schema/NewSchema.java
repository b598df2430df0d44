package io.takhin.common.admin.schema;

import io.takhin.common.json.Doc;
import io.takhin.common.schema.SchemaReference;
import io.takhin.common.schema.SchemaType;
import java.util.List;

@Doc("A schema that is not registered yet.")
public record NewSchema(
        @Doc("The language.") SchemaType type,
        @Doc("The text of the schema.") String schema,
        @Doc("The schemas that it uses.") List<SchemaReference> references) {}
