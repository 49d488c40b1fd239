package io.quorumfence.coordinator.cloudstack;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The conventions of CloudStack's API: the envelope of an answer, errors, paged lists and asynchronous jobs. */
final class ManagementApi {
    static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ssZ", Locale.ROOT);

    private static final int PAGES_MAX = 200;
    private static final int TEXT_MAX = 300;
    private static final long FIRST_POLL_MS = 200;
    private static final long LONGEST_POLL_MS = 2_000;
    private static final int QUICK_POLLS = 4;
    private static final int POLLS_MAX = 300;

    private final ManagementLink link;

    /** CloudStack answered, with an error. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** An invalid parameter, such as an id that CloudStack does not know. */
        static final int PARAMETER = 431;

        final int code;
        /** The request was accepted, and its job failed. */
        final boolean isOfJob;

        Refused(JsonObject error, boolean isOfJob) {
            super("error " + error.getValue("errorcode") + ": " + line(error.getValue("errortext")));
            code = error.getInteger("errorcode", 0);
            this.isOfJob = isOfJob;
        }

        /** The request's job id exists. The code is 431 while that job is pending, and 530 afterwards. */
        boolean isDuplicate() {
            return !isOfJob && String.valueOf(getMessage()).contains("already exists");
        }

        /** The user's role lacks the command. */
        boolean isDenial() {
            return code == 401 || code == 432;
        }
    }

    /** Replaces certain refusals by a value. */
    static <T> Future<T> ifRefused(Future<T> answer, Predicate<Refused> which, T value) {
        return answer.recover(cause -> cause instanceof Refused no && which.test(no)
                ? Future.succeededFuture(value)
                : Future.failedFuture(cause));
    }

    ManagementApi(ManagementLink link) {
        this.link = link;
    }

    Future<JsonObject> request(String command, Map<String, String> parameters) {
        return link.send(command, parameters).compose(answer -> {
            // The envelope's name is not always the command's.
            if (answer.size() != 1 || !(answer.iterator().next().getValue() instanceof JsonObject content)) {
                return Future.failedFuture("the answer to " + command + " is not of CloudStack's API");
            }
            return content.containsKey("errorcode")
                    ? Future.failedFuture(new Refused(content, false))
                    : Future.succeededFuture(content);
        });
    }

    /** All pages. The first has the server's own page size, which is also the largest that it accepts. */
    Future<List<JsonObject>> list(String command, String item, Map<String, String> parameters) {
        return request(command, parameters).compose(first -> {
            List<JsonObject> items = new ArrayList<>(items(first, item));
            Map<String, String> paged = new HashMap<>(parameters);
            paged.put("pagesize", String.valueOf(items.size()));
            Future<?> pages = Future.succeededFuture();
            int size = items.size();
            for (int page = 2; size > 0 && (long) (page - 1) * size < first.getInteger("count", 0); page++) {
                if (page > PAGES_MAX) {
                    return Future.failedFuture(command + " has more than " + PAGES_MAX + " pages");
                }
                paged.put("page", String.valueOf(page));
                Map<String, String> next = Map.copyOf(paged);
                pages = pages.compose(before -> request(command, next)).map(more -> items.addAll(items(more, item)));
            }
            return pages.map(done -> items.stream().distinct().toList());
        });
    }

    /** The same, but empty if the user's role lacks the command. */
    Future<List<JsonObject>> listIfAllowed(String command, String item, Map<String, String> parameters) {
        return ifRefused(list(command, item, parameters), Refused::isDenial, List.of());
    }

    /** Succeeds when the command, and its job if it has one, has succeeded. */
    Future<Void> change(String command, Map<String, String> parameters) {
        return request(command, parameters)
                .compose(answer -> answer.containsKey("jobid")
                        ? Future.future(done -> await(answer.getString("jobid"), 0, done))
                        : Future.succeededFuture());
    }

    /** Succeeds when a VM's job has. Such a job waits in a queue, so the quick first polls are left out. */
    Future<Void> awaitQueued(String job) {
        return Future.future(done -> await(job, QUICK_POLLS, done));
    }

    /** Fails if the job has failed. */
    Future<Boolean> hasSucceeded(String job) {
        return request("queryAsyncJobResult", Map.of("jobid", job)).map(answer -> switch (answer.getInteger(
                "jobstatus")) {
            case 0 -> false;
            case 1 -> true;
            default -> throw new Refused(answer.getJsonObject("jobresult", new JsonObject()), true);
        });
    }

    Future<Optional<JsonArray>> probe(URI server) {
        return link.probe(server);
    }

    Future<?> pause(long ms) {
        return link.pause(ms);
    }

    private void await(String job, int polls, Promise<Void> done) {
        link.pause(Math.min(LONGEST_POLL_MS, FIRST_POLL_MS * (polls + 1)))
                .compose(now -> hasSucceeded(job))
                .onFailure(done::fail)
                .onSuccess(isDone -> {
                    if (isDone) {
                        done.complete();
                    } else if (polls < POLLS_MAX) {
                        await(job, polls + 1, done);
                    } else {
                        done.fail(overdue(job));
                    }
                });
    }

    static String overdue(String job) {
        return "job " + job + " is still pending after ten minutes";
    }

    /** CloudStack leaves out an empty list. */
    static List<JsonObject> items(JsonObject answer, String item) {
        return answer.getJsonArray(item, new JsonArray()).stream()
                .map(JsonObject.class::cast)
                .toList();
    }

    private static String line(Object text) {
        String line = String.valueOf(text).replaceAll("\\p{Cc}+", " ");
        return line.substring(0, Math.min(line.length(), TEXT_MAX));
    }
}
