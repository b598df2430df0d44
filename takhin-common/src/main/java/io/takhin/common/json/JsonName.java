package io.takhin.common.json;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The name in JSON of a record component, if it differs from the name in Java. It is for formats that others define. It
 * has an effect only in records that implement {@link Enabled}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface JsonName {

    /** The name in JSON. */
    String value();

    /**
     * Marks a record that uses {@link JsonName}. Other records are not searched for it, because parsing their
     * annotations would slow down the start of every command.
     */
    interface Enabled {}
}
