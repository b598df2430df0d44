package io.takhin.common.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The feature level that introduced a record, a component or an enum constant that nodes store or exchange. Earlier
 * releases can't read it, so it must not be written below that level; a component is null until then. Everything
 * without this annotation belongs to the first level.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Since {

    /** The feature level. */
    int value();
}
