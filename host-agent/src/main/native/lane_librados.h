/* The part of librados that the lane calls. It is loaded at run time, so hosts without Ceph do not need it. */
#ifndef QF_LANE_LIBRADOS_H
#define QF_LANE_LIBRADOS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <time.h>

#define RADOS_COMPARE_EQUAL 1
#define RADOS_FULL_TRY 64       /* on a full pool, overwrite or fail instead of waiting */
#define RADOS_MISMATCH (-4095) /* cmpext answers this, less the offset of the first byte that differs */

/* Each is named as in librados.h, without "rados_". */
#define RADOS_CALLS(X)                                                                                                 \
    X(int, create, (void **, const char *))                                                                            \
    X(int, conf_read_file, (void *, const char *))                                                                     \
    X(int, conf_set, (void *, const char *, const char *))                                                             \
    X(int, connect, (void *))                                                                                          \
    X(void, shutdown, (void *))                                                                                        \
    X(int, ioctx_create, (void *, const char *, void **))                                                              \
    X(void, ioctx_destroy, (void *))                                                                                   \
    X(void *, create_write_op, (void))                                                                                 \
    X(void, write_op_setxattr, (void *, const char *, const char *, size_t))                                           \
    X(void, write_op_cmpxattr, (void *, const char *, uint8_t, const char *, size_t))                                  \
    X(void, write_op_cmpext, (void *, const void *, size_t, uint64_t, int *))                                          \
    X(void, write_op_write, (void *, const void *, size_t, uint64_t))                                                  \
    X(int, write_op_operate, (void *, void *, const char *, time_t *, int))                                            \
    X(void, release_write_op, (void *))                                                                                \
    X(void *, create_read_op, (void))                                                                                  \
    X(void, read_op_read, (void *, uint64_t, size_t, void *, size_t *, int *))                                         \
    X(int, read_op_operate, (void *, void *, const char *, int))                                                       \
    X(void, release_read_op, (void *))

#define RADOS_FIELD(result, name, parameters) result(*name) parameters;

struct librados {
    RADOS_CALLS(RADOS_FIELD)
};

/* False: the library is not installed, or lacks a call. */
bool librados_load(struct librados *calls);

#endif
