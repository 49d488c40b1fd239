#ifndef QF_LANE_RBD_H
#define QF_LANE_RBD_H

/* Reads the first block of an RBD image as a new client, and prints "read", "lost WHY", "hung" or "unknown WHY".
 * Standard input has seven texts, each ended by a zero byte: pool[/namespace]/image, snapshot, configuration file,
 * user, monitors, key, and seconds until "hung". All but the first and the last may be empty. Returns the exit code. */
int lane_rbd_look(void);

#endif
