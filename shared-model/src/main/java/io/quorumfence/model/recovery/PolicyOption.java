package io.quorumfence.model.recovery;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** How {@code qf vm policy --help} describes a component of {@link VmPolicy}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface PolicyOption {
    /** Stands for the value; a flag has none. */
    String label() default "";

    String help();
}
