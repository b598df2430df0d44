/** Schemas and the records that name them. The libraries for their formats stay in takhin-schema. */
@NullMarked
package io.takhin.common.schema;

import org.jspecify.annotations.NullMarked;
