#include "freeze_queues.h"

#include <glob.h>
#include <limits.h>
#include <net/if.h> /* before linux/if.h, which then adds only what this one lacks */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <linux/gen_stats.h>
#include <linux/if.h>
#include <linux/xfrm.h>

#include "freeze_netlink.h"
#include "freeze_taps.h"
#include "freeze_text.h"

/* A look can miss the tap of a VM that starts or ends meanwhile. */
#define TAP_LOOKS 3

/* These hand a packet on at once. WireGuard, for one, keeps packets until its next handshake. */
#define QUEUELESS_KINDS                                                                                                \
    "bridge bond team vlan veth tun macvlan macvtap ipvlan ipvtap openvswitch vxlan geneve gre gretap ip6gre "         \
    "ip6gretap ipip sit ip6tnl vrf dummy ifb"

/* These report their rings through byte queue limits. Others qualify while they show a limit, which is zero again
 * after a loss of the link. */
#define REPORTING_DRIVERS                                                                                              \
    "e1000 e1000e igb igc ixgbe i40e iavf ice tg3 bnx2 bnx2x bnxt_en mlx4_core mlx5_core sfc qede nfp r8169 amd-xgbe"

/* The sum of one value over the transmit queues of a card; -1 if it cannot be read. */
static long long sum_of(const char *card, const char *name) {
    char pattern[VALUE_BYTES];
    char value[VALUE_BYTES];
    glob_t queues;
    (void)snprintf(pattern, sizeof pattern, "/sys/class/net/%s/queues/tx-*/byte_queue_limits", card);
    long long sum = glob(pattern, GLOB_NOSORT, NULL, &queues) == 0 ? 0 : -1;
    for (size_t i = 0; sum >= 0 && i < queues.gl_pathc; i++)
        sum = text_read(queues.gl_pathv[i], name, value) ? sum + atoll(value) : -1;
    globfree(&queues);
    return sum;
}

static bool reports_ring(const char *card) {
    char link[VALUE_BYTES];
    char path[PATH_MAX];
    (void)snprintf(link, sizeof link, "/sys/class/net/%s/device/driver", card);
    const char *driver = realpath(link, path) == NULL ? "unknown" : basename(path);
    const long long limit = sum_of(card, "limit");
    if (limit > 0 || (limit == 0 && text_matches(driver, REPORTING_DRIVERS)))
        return true;
    return refuse("interface %s (driver %s) does not report its unsent packets", card, driver);
}

static const char *name_of(struct nlmsghdr *link) {
    struct rtattr *name = netlink_attribute(link, sizeof(struct ifinfomsg), IFLA_IFNAME);
    return name == NULL ? "unnamed" : RTA_DATA(name);
}

/* NULL for a network card. */
static const char *kind_of(struct nlmsghdr *link) {
    struct rtattr *info = netlink_attribute(link, sizeof(struct ifinfomsg), IFLA_LINKINFO);
    struct rtattr *kind = netlink_nested(info, IFLA_INFO_KIND);
    return kind == NULL ? NULL : RTA_DATA(kind);
}

static bool judge_link(struct nlmsghdr *message, bool must_be_empty) {
    const struct ifinfomsg *link = NLMSG_DATA(message);
    if ((link->ifi_flags & (IFF_UP | IFF_LOOPBACK)) != IFF_UP)
        return true;
    const char *name = name_of(message);
    const char *kind = kind_of(message);
    if (kind != NULL)
        return text_matches(kind, QUEUELESS_KINDS) ||
               refuse("interface %s (%s) does not report its unsent packets", name, kind);
    if (!reports_ring(name))
        return false;
    return !must_be_empty || sum_of(name, "inflight") == 0 || refuse("packets wait in the network card %s", name);
}

static bool link_is_visible(struct nlmsghdr *message) { return judge_link(message, false); }

static bool link_is_empty(struct nlmsghdr *message) { return judge_link(message, true); }

static bool qdisc_is_empty(struct nlmsghdr *message) {
    const struct tcmsg *qdisc = NLMSG_DATA(message);
    struct rtattr *found = netlink_nested(netlink_attribute(message, sizeof *qdisc, TCA_STATS2), TCA_STATS_QUEUE);
    const struct gnet_stats_queue *queue = found == NULL ? NULL : RTA_DATA(found);
    if (queue != NULL && queue->qlen == 0 && queue->backlog == 0)
        return true;
    char name[IF_NAMESIZE] = "unnamed";
    (void)if_indextoname((unsigned)qdisc->tcm_ifindex, name);
    return refuse("packets wait in the queueing discipline of %s", name);
}

static bool drop_if_unresolved(struct nlmsghdr *message) {
    const struct ndmsg *neighbour = NLMSG_DATA(message);
    return (neighbour->ndm_state & NUD_INCOMPLETE) == 0 || netlink_delete(RTM_DELNEIGH, message);
}

/* A tap has a carrier while a program has it open. The host's packets may reach it through a bridge or a VLAN. */
static bool link_is_no_tap_of_a_program(struct nlmsghdr *message) {
    const struct ifinfomsg *link = NLMSG_DATA(message);
    const char *kind = kind_of(message);
    const char *name = name_of(message);
    return kind == NULL || strcmp(kind, "tun") != 0 || (link->ifi_flags & IFF_LOWER_UP) == 0 || tap_is_of_vm(name) ||
           refuse("interface %s leads to a program, which does not report its unsent packets", name);
}

static bool taps_lead_to_vms(void) {
    for (int looks = 0; !netlink_each(RTM_GETLINK, sizeof(struct ifinfomsg), link_is_no_tap_of_a_program); looks++)
        if (looks == TAP_LOOKS || !taps_look())
            return false;
    return true;
}

/* IPsec keeps packets until it has a key, and hides from the filter which of them are for the peers. */
static bool policy_is_plain(struct nlmsghdr *message) {
    const struct xfrm_userpolicy_info *policy = NLMSG_DATA(message);
    return policy->dir != XFRM_POLICY_OUT || netlink_attribute(message, sizeof *policy, XFRMA_TMPL) == NULL ||
           refuse("the host sends packets through IPsec, which the filter cannot tell apart");
}

bool queues_check(void) {
    return netlink_each(RTM_GETLINK, sizeof(struct ifinfomsg), link_is_visible) && taps_lead_to_vms() &&
           netlink_each_policy(policy_is_plain);
}

/* In the order in which a packet passes them, so that one which moves on is met again. */
bool queues_drain(void) {
    return netlink_each(RTM_GETNEIGH, sizeof(struct ndmsg), drop_if_unresolved) &&
           netlink_each(RTM_GETQDISC, sizeof(struct tcmsg), qdisc_is_empty) &&
           netlink_each(RTM_GETLINK, sizeof(struct ifinfomsg), link_is_empty);
}
