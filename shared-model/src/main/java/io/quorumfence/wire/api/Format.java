package io.quorumfence.wire.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** A regular expression that a message's text must match, or {@link MessageValidator} refuses the message. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Format {
    String regex();

    /** Completes "must be ..." in an error message. */
    String expected();
}
