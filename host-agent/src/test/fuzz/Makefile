# Builds the libFuzzer program for the C parsers:  make OUT=<dir>
# Needs clang and its runtime libraries. COVERAGE=yes builds a second program, which llvm-cov can report on.
OUT ?= ../../../target/fuzz
NATIVE = ../../main/native

# hook_start.c and helper_proc.c are included by the files here.
PARSERS = helper_line.c helper_list.c helper_identity.c hook_ask.c hook_files.c hook_mark.c hook_ticket.c lane_frames.c \
	lane_steps.c stand_in_core.c stand_in_brief.c stand_in_wire.c payload.c hmac.c pidfd.c descriptors.c words.c

ifeq ($(COVERAGE),yes)
PROGRAM = $(OUT)/qf-fuzz-coverage
CHECKS = -fsanitize=fuzzer -fprofile-instr-generate -fcoverage-mapping
else
PROGRAM = $(OUT)/qf-fuzz
CHECKS = -fsanitize=fuzzer,address,undefined -fno-sanitize-recover=all
endif

$(PROGRAM): $(wildcard *.c *.h $(NATIVE)/*.c $(NATIVE)/*.h) Makefile
	@mkdir -p $(OUT)
	clang -std=c11 -D_GNU_SOURCE -O1 -g -Wall -Wextra -Werror -Wshadow -Wconversion $(CHECKS) -I$(NATIVE) \
		$(wildcard *.c) $(addprefix $(NATIVE)/,$(PARSERS)) -o $@
