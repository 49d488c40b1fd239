package io.quorumfence.agent.fencing.core.fencing;

/** What this host knows about other hosts beyond a single claim. Each part owns its state. */
final class FencingState {
    final AttemptLog attempts = new AttemptLog();
    final Confirmations confirmations;
    final Witnesses witnesses;
    final SuspectLeases leases;
    final StormLimit storm;
    final WatchdogDeadlines deadlines;
    final FenceDevices devices;
    final OffPeers offPeers;
    final SwitchedOffHosts switchedOff;
    final VettedSiblings vetted;
    final SshForPeers sshForPeers;
    final SshProbes probes;

    FencingState(FencingContext s) {
        confirmations = new Confirmations(s, attempts);
        witnesses = new Witnesses(s, confirmations);
        leases = new SuspectLeases(s);
        devices = new FenceDevices(s, leases);
        offPeers = new OffPeers(s, devices);
        switchedOff = new SwitchedOffHosts(s, confirmations);
        storm = new StormLimit(s, confirmations, leases, devices);
        deadlines = new WatchdogDeadlines(s);
        vetted = new VettedSiblings(s);
        probes = new SshProbes(s);
        sshForPeers = new SshForPeers(s, witnesses);
    }
}
