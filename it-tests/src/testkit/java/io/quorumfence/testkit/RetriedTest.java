package io.quorumfence.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Replaces {@code @Test} on a method that must beat a real deadline, which a busy machine can miss. It gets up to three
 * attempts, each with its own {@code @BeforeEach} state. Prefer a generous deadline wherever the test can choose it.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@TestTemplate
@ExtendWith(RetryExtension.class)
public @interface RetriedTest {
    /** The deadline that the test races. */
    String reason();
}
