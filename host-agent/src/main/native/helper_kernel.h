/* Which system calls this kernel lacks, of those that have no full fallback. Distributions backport calls, so the
 * kernel's version does not tell. */
#ifndef QF_HELPER_KERNEL_H
#define QF_HELPER_KERNEL_H

/* Tries each on this process. Their names, one a line, in static memory. */
const char *kernel_lacks(void);

#endif
