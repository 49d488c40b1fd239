package io.quorumfence.agent.admin.setup;

import io.quorumfence.config.TokenLists;
import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans how {@code qf cell apply} makes all coordinators accept the same tokens (see {@link TokenLists}). Pure. */
record TokenSteps(SurveyedCell state) {
    void plan(Plan plan) {
        Map<String, SurveyedHost> hosts = new LinkedHashMap<>();
        Map<String, String> files = new LinkedHashMap<>();
        CoordinatorSteps coordinators = new CoordinatorSteps(state);
        for (SurveyedHost host : coordinators.existing()) {
            // A deleted file shuts all callers out, which may be meant.
            if (host.survey().has("file", GeneratedFiles.TOKENS)) {
                hosts.put(coordinators.url(host), host);
                files.put(coordinators.url(host), host.exactText("tokens"));
            }
        }
        TokenLists found = new TokenLists(files);
        TokenLists level = found.revoking(ofRemovedHosts());
        TokenLists done = level.withoutSent();
        List<String> changed = changed(found, done).map(url -> name(hosts, url)).toList();
        changed(found, level).forEach(url -> plan.differs(name(hosts, url), "tokens to add or to revoke"));
        if (!changed.isEmpty()) {
            plan.step("update the tokens on " + Phrases.list(changed), tools -> {
                write(found, level, hosts, tools);
                write(level, done, hosts, tools);
            });
        }
        done.unexplained()
                .forEach((token, urls) -> plan.leave("The token " + token + " is missing on "
                        + Phrases.list(
                                urls.stream().map(url -> name(hosts, url)).toList())
                        + ", and may have been revoked there. Run qf token revoke " + token
                        + ", and create it again if it is needed."));
    }

    private Set<String> ofRemovedHosts() {
        return state.recorded().stream()
                .filter(name ->
                        state.hosts().stream().noneMatch(host -> host.name().equals(name)))
                .map(name -> ClientSetup.tokenName(new CellFile.Host(new HostId(name), "", Map.of())))
                .collect(Collectors.toSet());
    }

    private static String name(Map<String, SurveyedHost> hosts, String url) {
        return String.valueOf(hosts.get(url));
    }

    private static Stream<String> changed(TokenLists before, TokenLists after) {
        return before.files().keySet().stream().filter(url -> !text(before, url).equals(text(after, url)));
    }

    private static void write(TokenLists before, TokenLists after, Map<String, SurveyedHost> hosts, Plan.Tools tools) {
        hosts.forEach((url, host) -> {
            if (!text(before, url).equals(text(after, url))) {
                tools.run(host, TokenLists.replacement(GeneratedFiles.TOKENS, text(before, url), text(after, url)));
            }
        });
    }

    private static String text(TokenLists lists, String url) {
        return lists.files().getOrDefault(url, "");
    }
}
