/* What the parts of qf-hook share. */
#ifndef QF_HOOK_H
#define QF_HOOK_H

#include <stdbool.h>
#include <stdint.h>

#include "words.h"

enum hook_mode { MODE_OFF, MODE_WARN, MODE_ENFORCE };

/* What the agent has left of its configuration, for a boot in which it does not run yet too. */
struct hook_conf {
    enum hook_mode mode;
    char socket[100]; /* a socket's address holds no more */
    char run[100];
    unsigned deadline_ms;
    char libvirt_root[100]; /* above etc/libvirt and run/libvirt; empty for "/" */
};

/* The hook runs as root, so EACCES comes from a security module. */
#define DENIED "permission denied, probably by SELinux or AppArmor; run qf doctor"

enum conf_read { CONF_OK, CONF_NONE, CONF_WRONG };

/* NONE: there is no such file, so nobody has ever asked for a hook here. WRONG: there is, and it cannot be used;
 * errno is then EACCES if access was denied. */
enum conf_read conf_read(const char *path, struct hook_conf *conf);

/* Takes the UUID from a domain's XML on fd, and reads the rest of it away. False: there is none, or no end by then. */
bool xml_uuid(int fd, int64_t deadline_ns, char uuid[UUID_CHARS + 1]);

/* The XML read last, or its first MiB. */
const char *xml_text(void);

/* Writes the XML read last to fd with the ticket in its metadata, and libvirt takes that as the VM's definition.
 * False: it cannot be written. */
bool xml_marked(int fd, uint64_t ticket);

/* Makes the XML read last tell libvirt not to delete the state of its emulated TPM. */
void xml_keep_tpm_state(void);

/* The ticket in a domain's XML, or 0. Only the domain's own metadata counts, and it keeps one mark. */
uint64_t mark_read(const char *xml);
bool mark_write(int fd, const char *xml, uint64_t ticket);

/* Makes the ticket of a migration that begins. NULL, or what the hook could not do, with errno. */
const char *ticket_issue(const struct hook_conf *conf, const char *domain, uint64_t *ticket);

/* True for the first start with this ticket, unless libvirt has stored the VM's definition meanwhile. */
bool ticket_use(const struct hook_conf *conf, uint64_t ticket);

/* Removes what is left of a ticket. After a start, true means that this start used it. */
bool ticket_discard(const struct hook_conf *conf, uint64_t ticket);

/* Whether libvirt's status file shows an incoming migration. libvirt writes it only after qemu has started. */
bool libvirt_receives(const struct hook_conf *conf, const char *domain);

/* A qemu of this VM, or one that does not say whose it is; 0 if there is none. Looks again until then. */
int64_t remains_of(const char *uuid, int64_t until_ns);

/* One line to the agent and one back, by the deadline. False with a reason. Before its answer, the agent may ask for
 * the XML read last, and for what a path leads to. */
bool agent_ask(const struct hook_conf *conf, const char *line, int64_t deadline_ns, char *answer, unsigned room,
               const char **why);

/* The longest that an agent can make the hook wait for slow storage. Hook.LONGEST is the same. */
#define HOOK_LONGEST_MS 120000U

/* The same for a start. Lines "wait MS" before the answer raise *wait_ms, which counts from since_ns. */
bool agent_await(const struct hook_conf *conf, const char *line, int64_t since_ns, volatile unsigned *wait_ms,
                 char *answer, unsigned room, const char **why);

/* Break-glass. Whether root lets this VM start now; what was given as a reason goes into text. */
bool glass_stands(const struct hook_conf *conf, const char *uuid, char *text, unsigned room);

/* Uses it up: once, and not past a barrier that was put up since. False: it does not stand any more. */
bool glass_spend(const struct hook_conf *conf, const char *uuid);

/* Leaves for the next agent that libvirt is done with this VM. */
void released_note(const struct hook_conf *conf, const char *uuid, int64_t said_ns);

/* Lets one VM start for a while. NULL, or what is wrong. */
const char *glass_break(const struct hook_conf *conf, const char *uuid, uint64_t seconds, const char *why);

/* Leaves for the agent that it was used: a file that it reads and removes, at its next start if it does not run. */
void glass_used(const struct hook_conf *conf, const char *uuid, const char *text);

/* Whether a sibling's shell has put up its barrier for a claim that this start does not know of. */
bool barrier_stands(const struct hook_conf *conf, uint64_t spent_below);

#endif
