#include "freeze_netlink.h"

#include <errno.h>
#include <linux/xfrm.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "freeze_text.h"

#define REPLY_BYTES 65536

static bool failed(int error) { return refuse("cannot inspect the network's queues: %s", strerror(error)); }

static bool receive(int fd, bool (*visit)(struct nlmsghdr *)) {
    _Alignas(struct nlmsghdr) char reply[REPLY_BYTES];
    for (;;) {
        ssize_t left = recv(fd, reply, sizeof reply, MSG_TRUNC);
        if (left <= 0 || left > REPLY_BYTES)
            return failed(left < 0 ? errno : EMSGSIZE);
        for (struct nlmsghdr *message = (void *)reply; NLMSG_OK(message, left); message = NLMSG_NEXT(message, left)) {
            if ((message->nlmsg_flags & NLM_F_DUMP_INTR) != 0)
                return failed(EAGAIN);
            if (message->nlmsg_type == NLMSG_DONE || message->nlmsg_type == NLMSG_ERROR) {
                int error = -*(int *)NLMSG_DATA(message);
                return error == 0 || (visit == NULL && error == ENOENT) || failed(error);
            }
            if (visit != NULL && !visit(message))
                return false;
        }
    }
}

static bool exchange(int family, const struct nlmsghdr *request, bool (*visit)(struct nlmsghdr *)) {
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, family);
    if (fd < 0)
        return (family == NETLINK_XFRM && errno == EPROTONOSUPPORT) || failed(errno);
    bool done = send(fd, request, request->nlmsg_len, 0) < 0 ? failed(errno) : receive(fd, visit);
    (void)close(fd);
    return done;
}

bool netlink_each(uint16_t request, size_t head_bytes, bool (*visit)(struct nlmsghdr *)) {
    struct {
        struct nlmsghdr header;
        char head[64];
    } dump = {.header = {(uint32_t)NLMSG_LENGTH(head_bytes), request, NLM_F_REQUEST | NLM_F_DUMP, 0, 0}};
    return exchange(NETLINK_ROUTE, &dump.header, visit);
}

bool netlink_each_policy(bool (*visit)(struct nlmsghdr *)) {
    const struct nlmsghdr dump = {NLMSG_HDRLEN, XFRM_MSG_GETPOLICY, NLM_F_REQUEST | NLM_F_DUMP, 0, 0};
    return exchange(NETLINK_XFRM, &dump, visit);
}

bool netlink_delete(uint16_t request, struct nlmsghdr *object) {
    object->nlmsg_type = request;
    object->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK;
    return exchange(NETLINK_ROUTE, object, NULL);
}

static struct rtattr *find(void *first, ssize_t left, unsigned type) {
    for (struct rtattr *attribute = first; RTA_OK(attribute, left); attribute = RTA_NEXT(attribute, left))
        if ((unsigned)(attribute->rta_type & NLA_TYPE_MASK) == type)
            return attribute;
    return NULL;
}

struct rtattr *netlink_attribute(struct nlmsghdr *message, size_t head_bytes, unsigned type) {
    return find((char *)message + NLMSG_SPACE(head_bytes), (ssize_t)NLMSG_PAYLOAD(message, head_bytes), type);
}

struct rtattr *netlink_nested(struct rtattr *outer, unsigned type) {
    return outer == NULL ? NULL : find(RTA_DATA(outer), (ssize_t)(outer->rta_len - RTA_LENGTH(0)), type);
}
