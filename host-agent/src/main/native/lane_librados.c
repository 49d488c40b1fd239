#include "lane_librados.h"

#include <dlfcn.h>

#define RADOS_FIND(result, name, parameters)                                                                           \
    found = found && (calls->name = (result(*) parameters)dlsym(library, "rados_" #name)) != NULL;

bool librados_load(struct librados *calls) {
    void *library = dlopen("librados.so.2", RTLD_NOW);
    bool found = library != NULL;
    RADOS_CALLS(RADOS_FIND)
    return found;
}
