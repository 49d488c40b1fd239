tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
profile: normal
vms:
  - {name: web, xml: web.xml}
  - {name: uefi, xml: uefi.xml}
  - {name: win11, xml: win11.xml}
  - {name: iso, xml: iso.xml}
  - {name: chain, xml: chain.xml}
  - {name: snap, xml: snap.xml}
  - {name: poolshared, xml: poolshared.xml}
  - {name: poollocal, xml: poollocal.xml}
  - {name: localbase, xml: localbase.xml}
  - {name: luks, xml: luks.xml}
  - {name: seriallog, xml: seriallog.xml}
  - {name: virtiofs, xml: virtiofs.xml}
  - {name: buero, xml: buero.xml}
  - {name: emptymeta, xml: emptymeta.xml}
  - {name: saved, xml: saved.xml}
  - {name: undef, xml: undef.xml}
  - {name: ioerr, xml: ioerr.xml}
  - {name: wdog, xml: wdog.xml}
  - {name: panic, xml: panic.xml}
  - {name: "off", xml: off.xml}
  - {name: cloud, uuid: aa000000-0000-4000-8000-000000000022}
steps:
  - shell: {on: all, at-boot: true, run: ip link add br0 up type bridge}
  - shell: {on: all, run: "bash {here}/set-up.sh host"}
  - shell: {on: h1, run: "bash {here}/set-up.sh images"}
  - together:
      - shell: {on: h1, run: "bash {here}/set-up.sh cloud"}
      - virsh: {on: h1, vm: ioerr, say: start ioerr}
      - shell:
          on: h1
          run: |
            printf '%s\n' win11 uefi snap chain poollocal web iso poolshared localbase luks seriallog virtiofs \
              'Büro 数据库' emptymeta saved undef wdog panic | xargs -d '\n' -n 1 -P 2 virsh -q start
  - shell:
      on: h1
      run: |
        virsh -q snapshot-create-as web before-update
        virsh -q attach-disk web /qf/vm/web-data.qcow2 vdb --config --subdriver qcow2 --cache none
        vm-facts.sh record saved
        virsh -q managedsave saved
        virsh -q undefine undef
        virsh domblklist cloud | grep cloudinit.iso
  - shell:
      on: h1
      within: 90s
      run: for vm in uefi win11; do grep -aq end-of-entries /var/log/qf/$vm.log; done
  - await: {writing: {vm: ioerr, on: h1}}
  - shell: {on: h1, run: vm-facts.sh record, mentions: [qf-entry-uefi, qf-entry-win11, endorsement key]}

  # Three guests get into trouble. The monitor writes to the ports of the panic device and the watchdog, as a guest would.
  - fail: {host: h1, storage: vm, path: /ioerr.raw, error: ENOSPC, what: writes}
  - shell:
      on: h1
      run: |
        virsh qemu-monitor-command panic --hmp 'o /b 0x505 1'
        virsh qemu-monitor-command wdog --hmp 'o /b 0x443 14'
  - virsh: {on: h1, vm: ioerr, say: domstate ioerr --reason, mentions: [paused (I/O error)], within: 10s}
  - virsh: {on: h1, vm: panic, say: domstate panic --reason, mentions: [panicked], within: 10s}
  - await: {event: h1 has no process of wdog, within: 10s}
  - await: {process: {vm: wdog, on: h1}}

  # Those that would not come back are named beforehand.
  - await-recovery: {vm: [poollocal, localbase, virtiofs, luks, seriallog], is: running, mentions: ['"code":"at-risk"']}
  - await-recovery:
      vm: [web, uefi, win11, iso, cloud, chain, snap, poolshared, buero, emptymeta, undef, wdog]
      is: running
      lacks: ['"code":"at-risk"']
  - qf:
      say: status
      ends: 2
      mentions: ["1 VM cannot write: ioerr", poollocal, localbase, virtiofs, luks, seriallog]
      within: 20s
  - qf: {say: plan --lose h1, ends: 1, mentions: [poollocal, localbase, virtiofs, luks, seriallog]}

  # The power loss
  - virsh: {on: h1, vm: snap, say: snapshot-create-as snap s1 --disk-only}
  - together:
      - wait: 5s
      - shell: {on: h1, run: vm-facts.sh record snap, mentions: [snap.s1 on /qf/vm/snap.qcow2]}
  - power-off: h1
  - await-recovery:
      vm: [web, uefi, win11, iso, cloud, chain, snap, poolshared, buero, emptymeta, undef, ioerr, wdog, panic]
      is: running
      on: [h2, h3]
      within: 90s
  - await-recovery: {vm: [poollocal, localbase, virtiofs, luks, seriallog], is: blocked}
  - shell: {host-of: uefi, run: grep -a qf-entry-uefi /var/log/qf/uefi.log, within: 60s}
  - shell: {host-of: win11, run: grep -a qf-entry-win11 /var/log/qf/win11.log, within: 60s}
  - shell: {on: [h2, h3], run: vm-facts.sh check}
  - hold: {no-process: {vm: [poollocal, localbase, virtiofs, luks, seriallog, saved, "off"], on: all}, for: 1s}
  - virsh: {vm: undef, say: dominfo undef, mentions: ["Persistent: no"]}
  - virsh: {vm: iso, say: domblklist iso, mentions: [hdc -]}
  - virsh: {vm: cloud, say: domblklist cloud, lacks: [.iso]}
  - virsh: {vm: chain, say: dominfo chain, mentions: ["Autostart: enable"]}
  - shell:
      host-of: web
      run: virsh dominfo web; virsh snapshot-list web; virsh domblklist web --inactive
      mentions: ["Autostart: enable", before-update, web-data.qcow2]
  - shell:
      host-of: chain
      run: virsh snapshot-create-as chain s1 --disk-only; vm-facts.sh record chain
      mentions: [chain.s1 on /qf/vm/chain.qcow2]

  # h1 returns. Under systemd its agent starts before libvirtd, so the hook can ask it about each autostart.
  - power-on: h1
  - wait: 250ms
  - hang-libvirtd: h1
  - await: {agent-answers: h1}
  - continue-libvirtd: h1
  - await-recovery: {vm: [poollocal, localbase, virtiofs, luks, seriallog], is: running, on: h1, within: 90s}
  - virsh:
      on: h1
      vm: web
      say: list --all --name
      mentions: [saved, "off"]
      lacks: [web, uefi, win11, iso, cloud, chain, snap, poolshared, Büro, emptymeta, undef, ioerr, wdog, panic]
      within: 30s
  - shell:
      on: h1
      run: ls /etc/libvirt/qemu/autostart
      lacks: [web.xml, chain.xml]
  - shell:
      on: h1
      run: grep -rhoa '<name>[^<]*</name>' /var/lib/quorumfence/vm-catalog/*/backup/ | sort -u
      mentions: [">web<", ">uefi<", ">win11<", ">iso<", ">cloud<", ">chain<", ">snap<", ">poolshared<", ">Büro 数据库<", ">emptymeta<",
                 ">ioerr<", ">wdog<", ">panic<"]
  - shell: {on: all, run: vm-facts.sh check}
  - hold: {no-process: {vm: [web, chain, "off"], on: h1}, for: 1s}

  # The drain brings all of them back to h1.
  - together:
      - qf: {say: host drain h2 --wait 150s, mentions: [DRAINED]}
      - qf: {say: host drain h3 --wait 150s, mentions: [DRAINED]}
  - await:
      process:
        vm: [web, uefi, win11, iso, cloud, chain, snap, poolshared, buero, emptymeta, undef, ioerr, wdog, panic]
        on: h1
      within: 5s
  - shell: {on: h1, run: vm-facts.sh check}
  - shell:
      on: h1
      run: virsh dominfo web; virsh snapshot-list web; virsh domblklist web --inactive
      mentions: ["Autostart: enable", before-update, web-data.qcow2]
  - virsh: {on: h1, vm: undef, say: dominfo undef, mentions: ["Persistent: no"]}
  - shell: {on: [h2, h3], run: virsh list --all --name, lacks: [web, chain, saved]}
expect:
  fenced: h1
  self-fenced: none
  resets: none
  invariants: {I1: ok, I2: ok}
