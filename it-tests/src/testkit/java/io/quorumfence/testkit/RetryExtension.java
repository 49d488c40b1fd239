package io.quorumfence.testkit;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.opentest4j.TestAbortedException;

/** Runs a {@link RetriedTest}. A failed attempt that is not the last is printed, and reported as skipped. */
final class RetryExtension implements TestTemplateInvocationContextProvider {
    private static final int ATTEMPTS = 3;

    @Override
    public boolean supportsTestTemplate(ExtensionContext context) {
        return true;
    }

    /** The stream is lazy: JUnit runs an attempt before it asks for the next. */
    @Override
    public Stream<? extends TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
            ExtensionContext context) {
        if (context.getRequiredTestMethod()
                .getAnnotation(RetriedTest.class)
                .reason()
                .isBlank()) {
            throw new IllegalArgumentException("@RetriedTest needs a reason");
        }
        Attempts attempts = new Attempts();
        return Stream.iterate(0, made -> made == attempts.failures, made -> made + 1)
                .map(made -> attempts);
    }

    private static final class Attempts implements TestTemplateInvocationContext, TestExecutionExceptionHandler {
        private int failures;

        @Override
        public List<Extension> getAdditionalExtensions() {
            return List.of(this);
        }

        @Override
        public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
            if (failure instanceof TestAbortedException || failures == ATTEMPTS - 1) {
                throw failure;
            }
            failures++;
            String line = "retried: " + context.getRequiredTestClass().getSimpleName() + "."
                    + context.getRequiredTestMethod().getName() + ": "
                    + failure.toString().replaceAll("\\s+", " ");
            System.out.println(line);
            throw new TestAbortedException(line, failure);
        }
    }
}
