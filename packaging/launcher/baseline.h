/* Included first in every file. From glibc 2.38 on, _GNU_SOURCE binds strtol and scanf to symbols that older systems lack. */
#include <features.h>

#undef __GLIBC_USE_C2X_STRTOL
#define __GLIBC_USE_C2X_STRTOL 0
#undef __GLIBC_USE_C23_STRTOL
#define __GLIBC_USE_C23_STRTOL 0
