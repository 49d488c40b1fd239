package io.quorumfence.wire.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** {@link MessageValidator} refuses a text, list, set or map of another length, and a text with control characters. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Size {
    int min() default 1;

    int max();

    /** What error messages call the elements, where their type does not say it: "host ids". */
    String of() default "";
}
