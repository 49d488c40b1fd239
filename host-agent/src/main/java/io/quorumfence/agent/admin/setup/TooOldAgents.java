package io.quorumfence.agent.admin.setup;

import io.quorumfence.model.HostId;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rule that a cell older than 0.6 upgrades through 0.6.0. A host that does not answer is unknown, and so not too
 * old. The packages apply it before this class is unpacked, in packaging/preinst. Pure.
 */
public final class TooOldAgents {
    /** Empty from an agent that does not name its release. */
    private static final Pattern TOO_OLD = Pattern.compile("(0\\.[0-5]\\..*)?");

    private TooOldAgents() {}

    /** @param versions of the agents that answer */
    public static List<String> among(Map<HostId, String> versions) {
        return versions.keySet().stream()
                .filter(host -> TOO_OLD.matcher(versions.get(host)).matches())
                .map(HostId::value)
                .sorted()
                .toList();
    }

    public static String refusal(List<String> hosts) {
        return "the agent on " + String.join(", ", hosts)
                + " is older than 0.6; upgrade it to 0.6.0 first (CHANGELOG.md#070)";
    }

    /** An installed package counts too, because a plan starts and restarts agents. */
    static void check(SurveyedCell state, Plan plan) {
        List<String> hosts = Stream.concat(
                        state.hosts().stream(), state.leaving().stream().filter(state::isOurs))
                .flatMap(host -> Stream.concat(
                        host.survey().values("package").stream()
                                .filter(TOO_OLD.asMatchPredicate())
                                .map(version -> host.name()),
                        host.report().map(AgentReport::tooOld).stream().flatMap(List::stream)))
                .distinct()
                .sorted()
                .toList();
        if (!hosts.isEmpty()) {
            plan.refuse(refusal(hosts));
        }
    }
}
