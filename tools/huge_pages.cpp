// Preloaded into the compiler by tools/with_jemalloc. GCC allocates its syntax trees with mmap(), not with malloc(), so
// they get no huge pages on a kernel that provides them only on request.
#include <sys/mman.h>

extern "C" void* mmap(void* addr, size_t len, int prot, int flags, int fd, off_t offset) noexcept {
  void* const mapping = mmap64(addr, len, prot, flags, fd, offset);
  if (mapping != MAP_FAILED && (flags & MAP_ANONYMOUS) != 0) madvise(mapping, len, MADV_HUGEPAGE);
  return mapping;
}
