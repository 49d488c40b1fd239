/* A look at a VM's disk that may lie on a lost storage. */
#ifndef QF_LANE_LOOK_H
#define QF_LANE_LOOK_H

/* Reads the first block, never writes; prints one line: "read", "lost WHY" or "unknown WHY". Returns an exit code. */
int lane_look(const char *path);

/* The same for each path on standard input, ended by a zero byte. Each has a thread, so one that hangs delays no other.
 * A line begins with the path's number, from 0. */
int lane_look_all(void);

/* Reads up to `size` bytes of each path on standard input, in their order. Prints their count in four bytes, the
 * highest first, and then the bytes. The count is 0 for a missing file, and -1 for one that cannot be read. */
int lane_look_heads(const char *size);

#endif
