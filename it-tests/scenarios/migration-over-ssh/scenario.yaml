tier: extended
hosts: 2
recovery: {mode: restart, migrationTransport: ssh, returnVms: never}
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - shell: {on: h1, run: "ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/root.key && cp /etc/ssh/root.key.pub /qf/vm/"}
  - shell:
      on: h1
      run: printf '%s\n' 'IdentityFile /etc/ssh/root.key' 'StrictHostKeyChecking no' 'UserKnownHostsFile /dev/null' >/etc/ssh/ssh_config
  - shell:
      on: h2
      run: key=$(cat /qf/vm/root.key.pub) && echo "command=\"virt-ssh-helper qemu:///system\",restrict $key" >>/etc/ssh/authorized_keys
      within: 10s
  - shell:
      on: h2
      run: nft 'add table inet plain; add chain inet plain in { type filter hook input priority 0; }; add rule inet plain in tcp dport 49152-49215 tcp flags syn reject'
  - shell: {on: h1, run: "virsh -c 'qemu+ssh://10.77.1.2/system?no_tty=1' list", within: 30s}
  - await-recovery: {vm: v1, is: running, on: h1}
  - dirty-memory: {vm: v1, mib: 8, mib-per-second: 5}
  - qf: {say: host drain h1, mentions: [DRAINED], within: 20s}
  - await-recovery: {vm: v1, is: running, on: h2}
  - sole-writer: {vm: v1, on: h2}
expect:
  resets: none
  self-fenced: none
