// A preloaded library that counts a process's allocations and fsyncs, and can change its clock. tools/probe/run builds it.
// It is no part of the product, which therefore pays nothing for being measurable.
//
// Timers make work per second, not per operation: on a slow machine or under Valgrind, an operation would pay for more
// of it. Slowing the clock by the right factor makes the counts independent of the machine's speed. Advancing it makes
// delayed work due, so that it can be counted without a long wait.
//
// If PROBE_FILE names a file, the process shares a probe_state with the measuring program (tests/e2e/counts).
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <new>

namespace {

/// A period in which the clock is slow. The measuring process sets the members in their order.
struct probe_slow_period {
  std::atomic<double> slowdown;
  std::atomic<std::int64_t> from_ns, until_ns;  ///< of the real CLOCK_MONOTONIC; 0: not yet
};

/// All zeros at first.
struct probe_state {
  std::atomic<std::uint64_t> allocations, fsyncs;
  std::atomic<std::int64_t> skipped_ns;  ///< is added to the clock, and only grows
  std::array<probe_slow_period, 4> slow_periods;
};

constexpr std::int64_t probe_second_ns = 1'000'000'000;
/// Longer waits end with a spurious wake-up, so that their callers notice a change of the clock.
constexpr double probe_wait_ns_max = 100e6;
/// No uptime reaches the first, and only a wait without a timeout reaches the second.
constexpr time_t probe_calendar_seconds_min = 1'000'000'000, probe_deadline_seconds_max = 4'000'000'000;

probe_state probe_private_state;
probe_state* probe_shared = &probe_private_state;
// The probe is preloaded, so this model works. It saves a call into the loader, which would count as work of the node.
[[gnu::tls_model("initial-exec")]] thread_local std::uint64_t probe_thread_allocations = 0;

int probe_clock_by_system_call(clockid_t clock, timespec* time) {
  return static_cast<int>(::syscall(SYS_clock_gettime, clock, time));
}
/// jemalloc reads the clock while it initializes, when dlsym() must not be called yet.
int (*probe_real_clock)(clockid_t, timespec*) = probe_clock_by_system_call;

[[gnu::constructor]] void probe_initialize() {
  probe_real_clock = reinterpret_cast<decltype(probe_real_clock)>(::dlsym(RTLD_NEXT, "clock_gettime"));
  const char* const path = std::getenv("PROBE_FILE");
  if (path == nullptr) return;
  const int file = ::open(path, O_RDWR | O_CLOEXEC);
  const bool is_usable = file >= 0 && ::lseek(file, 0, SEEK_END) >= static_cast<off_t>(sizeof(probe_state));
  void* const memory =
      is_usable ? ::mmap(nullptr, sizeof(probe_state), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0) : MAP_FAILED;
  if (memory == MAP_FAILED) {
    std::fprintf(stderr, "PROBE_FILE must name a writable file of at least %zu bytes\n", sizeof(probe_state));
    ::_exit(2);
  }
  ::close(file);
  probe_shared = static_cast<probe_state*>(memory);
}

std::int64_t probe_ns_of(const timespec& time) { return time.tv_sec * probe_second_ns + time.tv_nsec; }
timespec probe_timespec_of(std::int64_t ns) { return {ns / probe_second_ns, ns % probe_second_ns}; }

struct probe_time {
  std::int64_t real_ns, shown_ns;
  double slowdown;  ///< at this moment
};

probe_time probe_now(clockid_t clock) {
  timespec monotonic{}, real{};
  probe_real_clock(CLOCK_MONOTONIC, &monotonic);
  if (clock == CLOCK_MONOTONIC)
    real = monotonic;
  else
    probe_real_clock(clock, &real);
  const std::int64_t now_ns = probe_ns_of(monotonic), real_ns = probe_ns_of(real);
  probe_time now{real_ns, real_ns + probe_shared->skipped_ns, 1};
  for (const auto& period : probe_shared->slow_periods) {
    const std::int64_t from_ns = period.from_ns, until_ns = period.until_ns;
    if (from_ns == 0 || now_ns <= from_ns) break;
    const bool has_ended = until_ns != 0 && now_ns >= until_ns;
    const auto slow_ns = static_cast<double>((has_ended ? until_ns : now_ns) - from_ns);
    now.shown_ns -= static_cast<std::int64_t>(slow_ns - slow_ns / period.slowdown);
    if (!has_ended) now.slowdown = period.slowdown;
  }
  return now;
}

bool probe_changes(clockid_t clock) {
  return probe_shared != &probe_private_state &&
         (clock == CLOCK_MONOTONIC || clock == CLOCK_REALTIME || clock == CLOCK_BOOTTIME);
}

}  // namespace

// The matching `operator delete` is jemalloc's or the standard library's. Both free what malloc() returns.
void* operator new(std::size_t size) {
  probe_shared->allocations.fetch_add(1, std::memory_order_relaxed);
  ++probe_thread_allocations;
  if (void* const memory = std::malloc(std::max<std::size_t>(size, 1))) return memory;
  throw std::bad_alloc();
}
void* operator new[](std::size_t size) { return operator new(size); }

extern "C" {

/// For `bv bench`, whose clients run on the calling thread.
std::uint64_t probe_allocations_of_other_threads() { return probe_shared->allocations - probe_thread_allocations; }

int fsync(int file) {
  ++probe_shared->fsyncs;
  return static_cast<int>(::syscall(SYS_fsync, file));
}

int fdatasync(int file) {
  ++probe_shared->fsyncs;
  return static_cast<int>(::syscall(SYS_fdatasync, file));
}

int clock_gettime(clockid_t clock, timespec* time) noexcept {
  if (!probe_changes(clock)) return probe_real_clock(clock, time);
  *time = probe_timespec_of(probe_now(clock).shown_ns);
  return 0;
}

int gettimeofday(timeval* time, void* /*zone*/) noexcept {
  const auto now = probe_timespec_of(probe_now(CLOCK_REALTIME).shown_ns);
  *time = {now.tv_sec, now.tv_nsec / 1000};
  return 0;
}

int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                           const timespec* deadline) {
  using function = int (*)(pthread_cond_t*, pthread_mutex_t*, clockid_t, const timespec*);
  static const auto real_wait = reinterpret_cast<function>(::dlsym(RTLD_NEXT, "pthread_cond_clockwait"));
  if (!probe_changes(clock) || deadline->tv_sec > probe_deadline_seconds_max)
    return real_wait(condition, mutex, clock, deadline);
  const auto now = probe_now(clock);
  const auto deadline_ns = probe_ns_of(*deadline);
  const auto wait_ns =
      std::clamp(static_cast<double>(deadline_ns - now.shown_ns) * now.slowdown, 0.0, probe_wait_ns_max);
  const auto real_deadline = probe_timespec_of(now.real_ns + static_cast<std::int64_t>(wait_ns));
  const int outcome = real_wait(condition, mutex, clock, &real_deadline);
  return outcome == ETIMEDOUT && probe_now(clock).shown_ns < deadline_ns ? 0 : outcome;
}

/// A condition variable does not reveal its clock, but the size of the deadline does.
int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex, const timespec* deadline) {
  const clockid_t clock = deadline->tv_sec >= probe_calendar_seconds_min ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  return pthread_cond_clockwait(condition, mutex, clock, deadline);
}

}  // extern "C"
