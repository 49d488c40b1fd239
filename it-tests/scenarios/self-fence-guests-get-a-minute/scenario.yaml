tier: nightly
hosts: 3
storages: 3
profile: normal
settings:
  selfFence:
    action: graceful-reboot
    # In place of systemd and libvirt-guests.
    gracefulCommand: [/bin/sh, -c, 'sleep 48; for _ in 1 2; do sleep 1; /usr/bin/virsh shutdown slow; done']
vms:
  - {name: v1, on: h1}
  - {name: slow, uuid: 5f0000b1-0000-4000-8000-000000000001}
steps:
  - shell: {on: h1, run: "bash {here}/guest.sh"}
  - await: {armed: h1, within: 20s}
  - qf: {say: status, ends: 0, mentions: [That includes 60 s in which graceful-reboot], within: 20s}
  - together:
      - cut: {host: h1, planes: [management, storage]}
        as: cut
      - hang: {host: h1, storage: all}
  - await: {phase: {host: h1, is: LATCHED}, within: 20s}
  - hold: {writing: {vm: v1, on: h1}, for: 56s}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 30s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
  - shell: {on: h2, run: "dd if=/qf/vm/slow.img iflag=direct skip=1 count=1 | od -An -tu4 -N8 | xargs | grep -x '1 1'"}
expect:
  decision: ALLOW
  fenced: h1
  self-fenced: h1
  resets: h1
  writers: {v1: [h1, h2]}
  order: [h1 stopped writing v1, answered ask ALLOW, h2 started writing v1]
  invariants: {I1: ok, I2: ok, I3: ok}
