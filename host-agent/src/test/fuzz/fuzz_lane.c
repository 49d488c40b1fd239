/* What qf-lane reads: a stream of request frames. */
#include <string.h>
#include <unistd.h>

#include "fuzz.h"
#include "lane_steps.h"

#define STORAGE_BYTES (UINT64_C(1) << 20)

static void require_sound_steps(const struct lane_request *request) {
    const unsigned char *free_from = NULL;
    REQUIRE(request->count <= LANE_MAX_STEPS);
    for (uint32_t i = 0; i < request->count; i++) {
        const struct lane_step *step = &request->steps[i];
        REQUIRE((uintptr_t)step->data % LANE_BLOCK == 0 && (i == 0 || step->data >= free_from));
        free_from = step->data + step->length;
        REQUIRE((size_t)(free_from - request->steps[0].data) <= LANE_MAX_BYTES);
        REQUIRE(step->kind != LANE_STEP_EXPECT || step->length == LANE_HEAD);
    }
}

static void answer(const struct lane_request *request) {
    struct lane_outcome outcome = {0};
    if (lane_steps_fit(request, STORAGE_BYTES, &outcome))
        for (uint32_t i = 0; i < request->count; i++)
            REQUIRE(request->steps[i].offset < STORAGE_BYTES &&
                    request->steps[i].offset + request->steps[i].length <= STORAGE_BYTES);
    else
        REQUIRE(outcome.error != 0 && outcome.failed_step < request->count);
    int fd = fuzz_file(NULL, 0);
    REQUIRE(lane_write_response(fd, request, &outcome));
    (void)close(fd);
}

void fuzz_lane_frames(const uint8_t *data, size_t size) {
    static struct lane_request request;
    const char *why = NULL;
    enum lane_frame frame;
    int fd = fuzz_file(data, size);
    /* Zeros follow every other input, so that a short one can end in a write of whole blocks. */
    REQUIRE(size % 2 == 0 || ftruncate(fd, (off_t)(size + LANE_HEAD)) == 0);
    while ((frame = lane_read_request(fd, &request, &why)) == LANE_FRAME_OK) {
        require_sound_steps(&request);
        answer(&request);
    }
    REQUIRE(frame == LANE_FRAME_END || why != NULL);
    (void)close(fd);
}
