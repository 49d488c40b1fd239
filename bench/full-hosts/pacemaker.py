"""Pacemaker's idle cost. Only h2 has resources, because the monitors of three full hosts would fill a small machine."""
import shlex

from cell import HOSTS, Cell, Figures, each, until
from costs import cpu_percent

CIB = """<cib validate-with='pacemaker-3.0' admin_epoch='0' epoch='1' num_updates='0'><configuration>
<crm_config><cluster_property_set id='cluster'><nvpair id='fence' name='stonith-enabled' value='false'/>
<nvpair id='election' name='dc-deadtime' value='3s'/><nvpair id='load' name='load-threshold' value='10000%'/>
</cluster_property_set></crm_config>
<nodes/><resources>{}</resources><constraints>{}</constraints></configuration><status/></cib>"""
RESOURCE = """<primitive id='{0}' class='ocf' provider='heartbeat' type='VirtualDomain'>
<instance_attributes id='{0}-parameters'><nvpair id='{0}-config' name='config' value='/run/qf-lab/{0}.xml'/>
<nvpair id='{0}-hypervisor' name='hypervisor' value='qemu:///system'/></instance_attributes>
<operations><op id='{0}-monitor' name='monitor' interval='60s' timeout='120s'/></operations></primitive>"""
PLACE = "<rsc_location id='{0}-place' rsc='{0}' node='h2' score='INFINITY' resource-discovery='exclusive'/>"
# One round of the monitors. At the 10 s that VirtualDomain suggests, 90 of them need more than a core.
SECONDS = 60


def idle(cell: Cell, vms: list[str]) -> Figures:
    cell.power_on("h1")
    script = (f"QF_DEVICES={shlex.quote(str(cell.home / 'it-tests/target/native/qf-devices.so'))}"
              f" bash {shlex.quote(str(cell.scripts / 'peer-pacemaker.sh'))}")
    cib = CIB.format("".join(map(RESOURCE.format, vms)), "".join(map(PLACE.format, vms)))
    each(lambda host: cell.inside(host, f"{script} start 3000 bmc", cib), HOSTS)
    until("Pacemaker has found its VMs", lambda: cell.inside("h2", f"{script} ready") is not None, 180, 2)
    cpu = cpu_percent(cell, ["h2"], SECONDS)
    until("Pacemaker still has its VMs", lambda: cell.inside("h2", f"{script} ready") is not None, 20, 2)
    return {"cpuPercent": {kind: round(cpu[kind], 2) for kind in ("pacemaker", "libvirtd")}, "seconds": SECONDS,
            "monitorSeconds": SECONDS}
