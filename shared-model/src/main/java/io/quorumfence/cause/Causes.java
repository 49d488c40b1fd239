package io.quorumfence.cause;

import java.io.EOFException;
import java.net.UnknownHostException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;

/** Words an exception for the messages that operators read, without the name of a Java class. */
public final class Causes {
    private Causes() {}

    public static String of(Throwable failure) {
        String message = failure.getMessage();
        Throwable cause = failure.getCause();
        if (cause != null && (message == null || message.equals(cause.toString()))) {
            return of(cause);
        }
        if (failure instanceof FileSystemException file && file.getReason() == null) {
            return message + ": " + kind(file);
        }
        if (failure instanceof UnknownHostException) {
            return "cannot resolve " + message;
        }
        if (failure instanceof CharacterCodingException) {
            return "the text is not valid UTF-8";
        }
        return message == null || message.isBlank() ? withoutMessage(failure) : message;
    }

    /** "PATH: CAUSE", whether or not the failure names the path itself. */
    public static String ofFile(Path path, Throwable failure) {
        String cause = of(failure);
        return cause.startsWith(path.toString()) ? cause : path + ": " + cause;
    }

    /** For these Java gives the path alone. */
    private static String kind(FileSystemException failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return "it already exists";
        }
        if (failure instanceof DirectoryNotEmptyException) {
            return "the directory is not empty";
        }
        return failure instanceof NotDirectoryException ? "not a directory" : "file system error";
    }

    private static String withoutMessage(Throwable failure) {
        if (failure instanceof TimeoutException) {
            return "timed out";
        }
        if (failure instanceof InterruptedException) {
            return "interrupted";
        }
        return failure instanceof EOFException ? "the data ended early" : "no reason given";
    }
}
