<?xml version="1.0"?>
<resource-agent name="fence_quorumfence" shortdesc="Fence agent for Quorumfence">
  <longdesc>Reports a host as off once its Quorumfence cell has proven it gone.</longdesc>
  <parameters>
    <parameter name="action" unique="0" required="0">
      <getopt mixed="-o, --action=[action]"/>
      <content type="string" default="off"/>
      <shortdesc lang="en">Fencing action</shortdesc>
    </parameter>
    <parameter name="plug" unique="0" required="0">
      <getopt mixed="-n, --plug=[host]"/>
      <content type="string"/>
      <shortdesc lang="en">Id, address or alias of the host</shortdesc>
    </parameter>
    <parameter name="coordinator" unique="0" required="0">
      <getopt mixed="--coordinator=[urls]"/>
      <content type="string"/>
      <shortdesc lang="en">Coordinator URLs, separated by commas</shortdesc>
    </parameter>
    <parameter name="token_file" unique="0" required="0">
      <getopt mixed="--token-file=[file]"/>
      <content type="string"/>
      <shortdesc lang="en">File with a token of role gate</shortdesc>
    </parameter>
    <parameter name="ca_file" unique="0" required="0">
      <getopt mixed="--ca-file=[file]"/>
      <content type="string"/>
      <shortdesc lang="en">Authority of the coordinator's certificate</shortdesc>
    </parameter>
    <parameter name="cell" unique="0" required="0">
      <getopt mixed="--cell=[cell]"/>
      <content type="string"/>
      <shortdesc lang="en">Needed when several cells have such a host</shortdesc>
    </parameter>
    <parameter name="proof_timeout" unique="0" required="0">
      <getopt mixed="--proof-timeout=[seconds]"/>
      <content type="second" default="50"/>
      <shortdesc lang="en">How long to wait for a proof; keep it below stonith-timeout</shortdesc>
    </parameter>
    <parameter name="vms_only" unique="0" required="0">
      <getopt mixed="--vms-only"/>
      <content type="boolean" default="false"/>
      <shortdesc lang="en">The hosts run nothing but VMs, so stopped VMs count as off</shortdesc>
    </parameter>
  </parameters>
  <actions>
    <action name="off"/>
    <action name="status"/>
    <action name="monitor"/>
    <action name="metadata"/>
    <action name="validate-all"/>
  </actions>
</resource-agent>
