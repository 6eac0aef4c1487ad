// Implements the C11 thread functions of librdkafka with POSIX threads, in builds with TSan. GCC 12's TSan intercepts
// only the latter: a thread from glibc's thrd_create() crashes it, and it does not see the locks of mtx_lock().
// In glibc, the C11 and POSIX types have the same layout, so the remaining C11 functions still work on them.
#include <pthread.h>
#include <threads.h>

#include <bit>
#include <cerrno>
#include <cstdint>
#include <memory>

namespace {

struct thread_start {
  thrd_start_t function;
  void* argument;
};

void* run_thread(void* owned_start) {
  const std::unique_ptr<thread_start> start(static_cast<thread_start*>(owned_start));
  return std::bit_cast<void*>(std::intptr_t{start->function(start->argument)});
}

int c11_status(int error) { return error == 0 ? thrd_success : error == ETIMEDOUT ? thrd_timedout : thrd_error; }

pthread_mutex_t* posix(mtx_t* mutex) { return reinterpret_cast<pthread_mutex_t*>(mutex); }
pthread_cond_t* posix(cnd_t* cond) { return reinterpret_cast<pthread_cond_t*>(cond); }

}  // namespace

extern "C" {

int thrd_create(thrd_t* thr, thrd_start_t func, void* arg) {
  auto* const start = new thread_start{func, arg};
  const int error = pthread_create(thr, nullptr, run_thread, start);
  if (error != 0) delete start;
  return c11_status(error);
}

int thrd_join(thrd_t thr, int* res) {
  void* returned = nullptr;
  const int error = pthread_join(thr, &returned);
  if (res != nullptr) *res = static_cast<int>(std::bit_cast<std::intptr_t>(returned));
  return c11_status(error);
}

void call_once(once_flag* flag, void (*func)()) { pthread_once(reinterpret_cast<pthread_once_t*>(flag), func); }

int mtx_lock(mtx_t* mutex) { return c11_status(pthread_mutex_lock(posix(mutex))); }
int mtx_unlock(mtx_t* mutex) { return c11_status(pthread_mutex_unlock(posix(mutex))); }
void mtx_destroy(mtx_t* mutex) { pthread_mutex_destroy(posix(mutex)); }

int cnd_wait(cnd_t* cond, mtx_t* mutex) { return c11_status(pthread_cond_wait(posix(cond), posix(mutex))); }

int cnd_timedwait(cnd_t* cond, mtx_t* mutex, const timespec* time_point) {
  return c11_status(pthread_cond_timedwait(posix(cond), posix(mutex), time_point));
}

}  // extern "C"
