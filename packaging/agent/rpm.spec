Requires: (java-17-openjdk-headless or java-21-openjdk-headless or java-25-openjdk-headless), libvirt-client, libvirt-libs >= 6.5
Requires(pre): shadow-utils
OrderWithRequires: selinux-policy-targeted, policycoreutils
Recommends: fence-agents-ipmilan, openssh-server
Suggests: ceph-common, etcd, librados2

# The group of qf-fence-shell must exist before the files are unpacked.
%pre
getent group quorumfence-fence >/dev/null || groupadd --system quorumfence-fence
