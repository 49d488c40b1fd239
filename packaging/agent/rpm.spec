Requires: (java-17-openjdk-headless or java-21-openjdk-headless or java-25-openjdk-headless), libvirt-client, libvirt-libs >= 6.5
Requires(pre): shadow-utils
OrderWithRequires: selinux-policy-targeted, policycoreutils
Recommends: fence-agents-ipmilan, openssh-server
Suggests: ceph-common, etcd, librados2
