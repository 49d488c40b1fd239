<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Quorumfence</short>
  <description>The default ports that the hosts of a Quorumfence cell use among themselves.</description>
  <!-- The agent: HTTPS, heartbeats over the network, Hazelcast -->
  <port protocol="tcp" port="7443"/>
  <port protocol="udp" port="7444"/>
  <port protocol="tcp" port="5701"/>
  <!-- The coordinator: API, live page, and polls by other coordinators -->
  <port protocol="tcp" port="8080"/>
  <!-- SSH fencing and the set-up commands -->
  <port protocol="tcp" port="22"/>
  <!-- Live migration: libvirt over TLS, and qemu -->
  <port protocol="tcp" port="16514"/>
  <port protocol="tcp" port="49152-49215"/>
  <!-- The cell's own etcd, if it has one: clients and members -->
  <port protocol="tcp" port="7379-7380"/>
</service>
