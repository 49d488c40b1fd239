package io.quorumfence.wire.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The allowed length of a text, list, set or map. Such a text also holds no control characters. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Size {
    int min() default 1;

    int max();

    /** What error messages call the elements, where their type does not say it: "host ids". */
    String of() default "";
}
