package io.quorumfence.sim.world;

import io.quorumfence.agent.ceph.core.BlocklistCommand;
import io.quorumfence.agent.ceph.core.BlocklistCore;
import io.quorumfence.agent.ceph.core.BlocklistInput;
import io.quorumfence.agent.ceph.core.FencingSummary;
import io.quorumfence.agent.fencing.core.CoreView;
import io.quorumfence.model.HostId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The production blocklist core in one agent process. It pauses and dies with that process. */
final class SimBlocklistGuard {
    private final SimHost host;
    private final int process;
    private final BlocklistCore core;

    SimBlocklistGuard(SimHost host, Map<HostId, List<String>> addresses, BlocklistCore.Options options) {
        this.host = host;
        process = host.agent.process();
        core = new BlocklistCore(host.id, addresses, SimCeph.TIMEOUT, options, host.nowNs());
        later(0, this::tick);
    }

    void ask(Observation request) {
        if (BlocklistCore.concerns(request)) {
            take(new BlocklistInput.Asked(request));
        } else {
            host.agent.offer(request);
        }
    }

    void reply(ReplyCommand reply) {
        take(new BlocklistInput.Replied(reply));
    }

    private void tick() {
        step(new BlocklistInput.Ticked());
        later(Math.max(BlocklistCore.TICK.toNanos(), host.cell.tickNs), this::tick);
    }

    void take(BlocklistInput input) {
        later(0, () -> step(input));
    }

    private void later(long delayNs, Runnable action) {
        host.after(delayNs, () -> host.agent.run(process, action));
    }

    private void step(BlocklistInput input) {
        FencingSummary agent = FencingSummary.of(CoreView.of(Objects.requireNonNull(host.agent.state())));
        for (BlocklistCommand command : core.step(input, agent, host.nowNs())) {
            host.agent.run(process, () -> carryOut(command));
        }
    }

    private void carryOut(BlocklistCommand command) {
        if (command instanceof BlocklistCommand.AskCore ask) {
            host.agent.offer(ask.request());
        } else if (command instanceof BlocklistCommand.PassReply pass) {
            host.cell.ceph.judge(host, pass.reply());
            host.cell.calls.reply(host, pass.reply());
        } else if (command instanceof BlocklistCommand.Refuse refuse) {
            host.note("the blocklist guard refuses: " + refuse.refusal().detail());
            host.cell.calls.reply(host, refuse.refusal());
        } else if (command instanceof BlocklistCommand.Alert alert) {
            host.note(alert.alert().toString());
        } else if (command instanceof BlocklistCommand.Call call) {
            host.cell.ceph.call(host, call, this::take);
        } else if (command instanceof BlocklistCommand.Query query) {
            later(50 * SimCell.MILLI, () -> step(host.cell.ceph.answer(host, query)));
        }
    }
}
