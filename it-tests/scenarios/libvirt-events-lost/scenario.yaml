tier: nightly
hosts: 2
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: web, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: books, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: mail, uuid: fe000000-0000-4000-8000-000000000003}
steps:
  - shell:
      on: h1
      run: |
        start-small-vm.sh web fe000000-0000-4000-8000-000000000001
        start-small-vm.sh books fe000000-0000-4000-8000-000000000002
        setsid /usr/bin/python3 {here}/lose-events.py >/run/lost-events 2>&1 </dev/null &
        sleep 1
  - kill-agent: h1
  - shell: {on: h1, run: "virsh -q suspend web; virsh -q resume web; cat /run/lost-events", mentions: [dropped], within: 30s}
  - await: {phase: {host: h1, is: JOINED}}
  - await-recovery: {vm: [web, books], is: running, on: h1}
  - qf: {say: status, mentions: [HEALTHY], within: 30s}
  - shell:
      on: h1
      run: |
        # The agent goes on watching the directories below these mounts, where nothing changes any more.
        for folder in /etc/libvirt/qemu /run/libvirt/qemu; do
          copy=$(mktemp -d -p /run); cp -a $folder/. "$copy"; mount --bind "$copy" $folder
        done
        virsh -q snapshot-create-as web --disk-only --no-metadata --diskspec vda,file=/qf/vm/web-2.qcow2
        virsh -q desc books --config unheard-edit
        start-small-vm.sh mail fe000000-0000-4000-8000-000000000003
  - shell: {on: h2, run: qf-agent vm dumpxml web, mentions: [web-2.qcow2], within: 15s}
  - shell: {on: h2, run: qf-agent vm dumpxml books, mentions: [unheard-edit], within: 15s}
  - await-recovery: {vm: mail, is: running, on: h1}
  - shell: {on: h1, run: "virsh -q destroy books; cp /run/libvirt/qemu/mail.pid /run/old.pid; kill -KILL $(cat /run/old.pid)"}
  - qf: {say: explain vm books, mentions: [books is not running], within: 15s}
  - shell: {on: h1, run: "! cmp /run/libvirt/qemu/mail.pid /run/old.pid && virsh domstate mail", mentions: [running], within: 30s}
  - shell: {on: h1, run: "virsh -q snapshot-create-as web --disk-only --no-metadata --diskspec vda,file=/qf/vm/web-3.qcow2"}
  - kill-libvirtd: h1
  - shell: {on: h1, run: "sed -i s/unheard-edit/edit-without-daemon/ /etc/libvirt/qemu/books.xml"}
  - start-libvirtd: h1
  - shell: {on: h2, run: qf-agent vm dumpxml web, mentions: [web-3.qcow2], within: 15s}
  - shell: {on: h2, run: qf-agent vm dumpxml books, mentions: [edit-without-daemon], within: 15s}
  - power-off: h1
  - await-recovery: {vm: [web, mail], is: running, on: h2}
  - shell: {on: h2, run: "virsh domblklist web; virsh list --name", mentions: [web-3.qcow2], lacks: [books]}
expect:
  resets: none
