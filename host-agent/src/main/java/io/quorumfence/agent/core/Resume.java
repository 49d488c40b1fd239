package io.quorumfence.agent.core;

import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Promise;
import java.util.Optional;

/**
 * What a restarted agent process goes on with. VMs outlive the agent, so a joined life of this boot whose lease still
 * lives is resumed at once, before the record is read; a life that was latched, by the keeper, the last process or the
 * clock, is never resumed as itself (H19c).
 */
final class Resume {
    private Resume() {}

    /**
     * A promise about this host itself is none: every claim below its token may have been promised before that life
     * joined. It says so of the stored life only, for a list that could not be written leaves an older one.
     */
    static void promises(AgentState s) {
        for (Promise promise : s.facts.promises()) {
            if (!promise.suspect().equals(s.self())) {
                s.promises.bound.put(promise.token(), promise);
            } else if (s.facts
                    .stored()
                    .filter(own -> own.counter() == promise.suspectCounter())
                    .isPresent()) {
                s.strangeBelow = promise.token().value();
            }
        }
    }

    static void stored(AgentState s) {
        s.record().ifPresent(record -> PermitDesk.toldBefore(s, record));
        Optional<Incarnation> stored = s.facts.stored();
        if (stored.isEmpty() || !s.facts.storedJoined()) {
            return;
        }
        Incarnation life = stored.get();
        s.life = life;
        boolean latched = s.facts.latchedCounter() >= life.counter();
        // Nobody counts on the end of a life that promised none, so its lease may live again (decision 0004). Judged by
        // what the keeper held, not by today's configuration: an action may have been switched on in between.
        boolean expired = s.facts.endPromised() && s.facts.leaseEndNs() <= s.facts.processStartNs();
        if (latched || expired) {
            s.phase = HostPhase.LATCHED;
            ReactionRules.latched(s, s.facts.endPromised());
            return;
        }
        s.phase = HostPhase.JOINED;
        s.lease.floorNs = s.facts.processStartNs();
        if (s.facts.endPromised() || s.idle.binds()) {
            // A process that left for this one may have had a longer lease. What is left of it is cut to the ordinary
            // length here: the shorter term reaches the keeper before anybody hears of it (rule 4).
            s.lease.floorNs = Math.min(s.lease.floorNs, s.facts.leaseEndNs() - s.selfNs());
        }
        // The last process may have been armed; until a complete list says otherwise the terms stay armed.
        boolean armed = s.facts.endPromised() || (s.canArm() && ReactionRules.isArmedHere(s) && !s.idle.binds());
        s.arming.state = armed ? Arming.State.ARMING : Arming.State.UNARMED;
    }
}
