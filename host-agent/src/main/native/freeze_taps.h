/* The tun and tap interfaces that belong to VMs. Any other leads to a program such as a VPN or DPDK. */
#ifndef QF_FREEZE_TAPS_H
#define QF_FREEZE_TAPS_H

#include <stdbool.h>

/* Notes the taps that qemu has open, or libvirt while it starts a VM. */
bool taps_look(void);

/* Whether the tap has one of libvirt's own names, or was noted. */
bool tap_is_of_vm(const char *name);

#endif
