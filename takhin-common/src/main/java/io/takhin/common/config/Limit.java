package io.takhin.common.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a limit on input from clients or other nodes: a configuration key or a constant.
 * {@code docs/reference/limits.md} lists all of them.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Limit {

    /** What happens at the limit. */
    String value();

    /** What a constant limits. A configuration key is described by its {@link io.takhin.common.json.Doc} instead. */
    String of() default "";
}
