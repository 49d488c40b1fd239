package io.quorumfence.sim.mutant;

import java.util.List;
import java.util.stream.Stream;

/** The guards of the stand-in's core in C, and of the agent that briefs it and counts on it. */
final class StandInMutants {
    private static final String CORE = "stand_in_core.c";

    private StandInMutants() {}

    static List<Mutant> all() {
        return Stream.of(stalls(), agentless(), votes(), absences(), handover(), lease(), agent())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Mutant> stalls() {
        return List.of(
                Mutant.of("stand-in-speaks-beside-an-older-agent", "21")
                        .inC(CORE, "!view->shared || ", "")
                        .shownBy("AWAYSLOW"),
                Mutant.of("stand-in-waits-for-a-kill", "21")
                        .inC(CORE, "!view->shared || ", "true || ")
                        .shownBy("stall-on-disk"),
                Mutant.of("stalled-agent-is-spared", "21")
                        .inC(CORE, "s->condemned = true;", "")
                        .shownBy("stall-on-disk"),
                Mutant.of("frozen-host-has-a-stalled-agent", "21")
                        .inC(CORE, "(passed_ns < 2 * TICK_NS ? passed_ns : 2 * TICK_NS)", "passed_ns")
                        .shownBy("AWAYFROZEN"),
                Mutant.of("older-agent-is-killed-late", "21")
                        .inC(CORE, "urgent || ", "")
                        .shownBy("AWAYSLOW"),
                Mutant.of("starting-agent-is-killed", "21")
                        .inC(CORE, "#define DOUBLINGS_MAX 3", "#define DOUBLINGS_MAX 0")
                        .shownBy("stall-at-start"),
                Mutant.of("stand-in-ignores-the-announcement", "24")
                        .inC(CORE, "view->announced_ns > view->lease_end_ns", "false")
                        .shownBy("stall-before-hold"),
                Mutant.of("woken-agent-keeps-its-sequence", "21")
                        .core("BesideStandIn.java", "Math.max(s.sequence, spoke.spokeNs())", "s.sequence")
                        .coveredBecause("the sequence follows the clock")
                        .core("LeaseState.java", "Math.max(sequence + 1, nowNs)", "sequence + 1")
                        .shownBy("stall-then-hold"),
                Mutant.of("woken-agent-trusts-its-beats", "21")
                        .core("BesideStandIn.java", "s.workers.forgetTerms();", "")
                        .shownBy("stall-before-beat"),
                Mutant.of("woken-agent-ignores-renewals", "21")
                        .core("BesideStandIn.java", "if (renewed) {", "if (nowNs < 0) {")
                        .shownBy("stall-before-expiry"),
                Mutant.of("woken-agent-stores-an-old-expiry", "21")
                        .model("StandInNotes.java", "leaseEndNs == toldEndNs", "leaseEndNs >= 0")
                        .shownBy("stall-before-expiry"),
                Mutant.of("woken-agent-ignores-acknowledgements", "2")
                        .core("AgentCore.java", "s.peers.standInSpoke(spoke);", "")
                        .shownBy("stall-of-witnesses"));
    }

    private static List<Mutant> agentless() {
        return List.of(
                Mutant.of("stand-in-is-never-ignored", "27")
                        .core("PeerDesk.java", "!s.standIns.drops(request, nowNs, out) && ", "")
                        .shownBy("agentless-vms-gone"),
                Mutant.of("host-with-vms-is-ignored", "27")
                        .core("IgnoredStandIns.java", "request.noVms() ?", "request.standIn() ?")
                        .shownBy("agentless-vms-gone"),
                Mutant.of("empty-host-is-ignored", "27")
                        .core("IgnoredStandIns.java", "&& hadVms(request)", "")
                        .shownBy("agentless-empty"),
                Mutant.of("needed-host-is-ignored", "27")
                        .core("IgnoredStandIns.java", "!keepsMajority && ", "nowNs < 0 && ")
                        .shownBy("agentless-needed"),
                Mutant.of("order-outlasts-the-absence", "27")
                        .core("IgnoredStandIns.java", "orderedNs.remove(host);", "return false;")
                        .shownBy("agentless-ordered"),
                Mutant.of("stand-in-gives-up-a-used-permit", "27")
                        .inC(CORE, "bool listed = permit >= view->unused_from;", "bool listed = true;")
                        .shownBy("agentless-permit-used"),
                Mutant.of("permit-without-an-agent-never-expires", "27")
                        .core("Permits.java", "found.add(host);", "")
                        .shownBy("agentless-granted"),
                Mutant.of("used-permit-stays-listed", "27")
                        .core("VmEnds.java", "unused.tell(out);", "")
                        .shownBy("agentless-permit-used"));
    }

    private static List<Mutant> votes() {
        return List.of(
                Mutant.of("stand-in-never-votes", "21")
                        .core("Briefing.java", "!context.isShadow()", "false")
                        .shownBy("agentless-voter"),
                Mutant.of("stand-in-votes-unasked", "21")
                        .inC(CORE, "view->may_vote && ", "")
                        .shownBy("agentless-voter-mute"),
                Mutant.of("stand-in-sees-no-peer", "I5")
                        .inC(CORE, "if (view->now_ns - s->seen_ns[suspect] < silence_ns)", "if (false)")
                        .shownBy("agentless-voter-sees"),
                Mutant.of("stand-in-forgets-its-acknowledgements", "2")
                        .inC(CORE, "later_of(s->alone_ns, s->seen_ns[suspect])", "s->alone_ns")
                        .shownBy("agentless-voter-age"),
                Mutant.of("stand-in-forgets-the-agent", "2")
                        .inC(CORE, "later_of(s->alone_ns, s->seen_ns[suspect])", "s->seen_ns[suspect]")
                        .shownBy("agentless-voter-new"),
                Mutant.of("stand-in-breaks-its-promise", "21")
                        .inC(CORE, "!brief_bar(&s->brief, s->text,", "false && brief_bar(&s->brief, s->text,")
                        .shownBy("agentless-promise"),
                Mutant.of("promise-is-not-listed", "21")
                        .model("SimStandIn.java", "Stream.of(promise)", "Stream.<Promise>empty()")
                        .shownBy("agentless-promise-agent"),
                Mutant.of("promise-is-not-in-the-brief", "21")
                        .model("SimStandIn.java", "amended = rule.copyHandover();", "")
                        .shownBy("agentless-promise-restart"));
    }

    private static List<Mutant> absences() {
        return List.of(
                Mutant.of("stopped-vms-count-as-lost", "27")
                        .inC(CORE, "!view->agent_stopped && ", "")
                        .shownBy("owner-stop"),
                Mutant.of("stand-in-keeps-its-count", "15")
                        .core("Acknowledging.java", "record.epoch() > request.epoch()", "record.epoch() < 0")
                        .shownBy("stale-count"),
                Mutant.of("later-count-needs-no-majority", "15")
                        .inC(CORE, "s->later.needed = hosts / 2;", "s->later.needed = 1;")
                        .shownBy("stale-count-minority"),
                Mutant.of("agent-is-never-summoned", "21")
                        .inC(CORE, "        summon_if_due(s, view, orders);", "")
                        .shownBy("summon"),
                Mutant.of("summons-undoes-an-order", "27")
                        .inC(CORE, " && !is_majority(s, heard)", "")
                        .shownBy("owner-stop-fence"));
    }

    private static List<Mutant> handover() {
        return List.of(
                Mutant.of("tripwire-ignored", "21")
                        .inC(CORE, " || !view->tripwire_intact", "")
                        .shownBy("AWAYOLDER"),
                Mutant.of("stale-brief-kept", "21")
                        .model("SimStandIn.java", "if (!agentIsOlder && !tripwireIntact) {", "if (kills < 0) {")
                        .shownBy("AWAYSTALE"),
                Mutant.of("stand-in-forgets-promises", "21")
                        .inC(CORE, "request->counter <= brief->peers[peer].barred;", "false;")
                        .shownBy("AWAYPROMISE"),
                Mutant.of("brief-omits-promises", "21")
                        .core("Briefing.java", "witness.binding()", "java.util.List.of()")
                        .shownBy("AWAYPROMISE"),
                Mutant.of("stand-in-speaks-for-a-latched-host", "18")
                        .inC(CORE, "view->latched >= view->counter;", "false;")
                        .shownBy("AWAYLATCHED"));
    }

    private static List<Mutant> lease() {
        return List.of(
                Mutant.of("stand-in-revives-a-lease", "18")
                        .inC(CORE, "return same && !latched && !expired;", "return same && !latched;")
                        .shownBy("AWAYLATE"),
                Mutant.of("stand-in-needs-no-majority", "I3")
                        .inC(CORE, "if (!is_majority(s, round->acknowledged))", "if (false)")
                        .shownBy("AWAYCUT"),
                Mutant.of("stand-in-counts-every-peer", "15")
                        .inC(CORE, " && s->brief.peers[peer].counted", "")
                        .shownBy("AWAYGONE"),
                Mutant.of("stand-in-acknowledges-without-a-lease", "1")
                        .inC(CORE, "bool fit = lives && ", "bool fit = ")
                        .shownBy("AWAYLAPSED"),
                Mutant.of("stand-in-arms-its-host", "4")
                        .inC(CORE, "view->expiry_ns == NO_EXPIRY ? NO_EXPIRY : ", "")
                        .shownBy("AWAYDISARMED"));
    }

    private static List<Mutant> agent() {
        return List.of(
                Mutant.of("stand-in-is-never-briefed", "21")
                        .core("AgentCore.java", "s.briefing.progress(nowNs, out);", "")
                        .shownBy("AWAY"),
                Mutant.of("brief-stays-armed", "4")
                        .core("Briefing.java", "!next.equals(told)", "lease.isEndEnforced() && !next.equals(told)")
                        .shownBy("AWAYDISARMED"),
                Mutant.of("stand-in-must-beat", "21")
                        .core("FailureDetector.java", "&& !hasNoAgent(other)", "")
                        .shownBy("AWAYCONFIRM"),
                Mutant.of("stand-in-must-agree", "21")
                        .core("Fitness.java", " || detector.hasNoAgent(other)", "")
                        .shownBy("AWAYCONFIRM"));
    }
}
