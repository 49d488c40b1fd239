# All that a member needs to join agents that do not use TLS.
hazelcast:
  cluster-name: ${cell}
  properties:
    hazelcast.partition.count: 31
    hazelcast.socket.bind.any: false
    hazelcast.phone.home.enabled: false
    hazelcast.wait.seconds.before.join: 0
  advanced-network:
    enabled: true
    member-server-socket-endpoint-config:
      port: {port: 5702, auto-increment: false}
      interfaces: {enabled: true, interfaces: [10.77.1.1]}
    join:
      auto-detection: {enabled: false}
      multicast: {enabled: false}
      tcp-ip: {enabled: true, member-list: ["10.77.1.1:5701", "10.77.1.2:5701", "10.77.1.3:5701"]}
