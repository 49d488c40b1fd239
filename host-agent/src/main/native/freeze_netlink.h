/* Requests to the kernel's netlink for routing and IPsec. */
#ifndef QF_FREEZE_NETLINK_H
#define QF_FREEZE_NETLINK_H

#include <linux/rtnetlink.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Visits every object of a kind, whose messages start with head_bytes. False: a visit refused, or the list failed. */
bool netlink_each(uint16_t request, size_t head_bytes, bool (*visit)(struct nlmsghdr *));

/* Visits every IPsec policy. A kernel without IPsec has none. */
bool netlink_each_policy(bool (*visit)(struct nlmsghdr *));

/* Sends a listed object back as a request to delete it. An object that is gone counts as deleted. */
bool netlink_delete(uint16_t request, struct nlmsghdr *object);

/* NULL if there is none. */
struct rtattr *netlink_attribute(struct nlmsghdr *message, size_t head_bytes, unsigned type);

/* NULL if there is none, or no outer attribute. */
struct rtattr *netlink_nested(struct rtattr *outer, unsigned type);

#endif
