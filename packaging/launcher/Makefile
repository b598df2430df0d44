# The launcher, the stub of the single file, and their tests. Needs gcc, make and zlib1g-dev.
#   make OUT=directory         builds takhin and single into the directory
#   make OUT=directory test    needs a JDK 25 in JAVA25_HOME or JAVA_HOME
CC = gcc
OUT ?= ../../target/launcher
CFLAGS = -std=c11 -D_GNU_SOURCE -include baseline.h -D_FILE_OFFSET_BITS=64 -O2 -fPIE -fstack-protector-strong -D_FORTIFY_SOURCE=2 \
	-ffile-prefix-map=$(CURDIR)=. \
	-Wall -Wextra -Werror -Wpedantic -Wconversion -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wformat=2 -Wundef
# Full RELRO costs nothing here. No build id, for reproducible builds.
LDFLAGS = -pie -Wl,-z,relro,-z,now -Wl,--build-id=none -s

all: $(OUT)/takhin $(OUT)/single

$(OUT)/takhin: takhin.c arguments.c arguments.h machine.c machine.h baseline.h Makefile | $(OUT)
	$(CC) $(CFLAGS) $(LDFLAGS) -o $@ takhin.c arguments.c machine.c -ldl

# zlib is linked statically, so that the single file needs only the C library.
$(OUT)/single: single.c cache.c cache.h unpack.c unpack.h arguments.c arguments.h baseline.h Makefile | $(OUT)
	$(CC) $(CFLAGS) $(LDFLAGS) -o $@ single.c cache.c unpack.c arguments.c -l:libz.a

$(OUT)/machine_test: machine_test.c arguments.c arguments.h machine.c machine.h baseline.h Makefile | $(OUT)
	$(CC) $(CFLAGS) -fsanitize=address,undefined -o $@ machine_test.c arguments.c machine.c

$(OUT):
	mkdir -p $@

test: all $(OUT)/machine_test
	test/run.sh $(OUT)

.PHONY: all test
