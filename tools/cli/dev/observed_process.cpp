#include "tools/cli/dev/observed_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

#include "tools/server/node/config/own_environment.hpp"

namespace bv::tools::dev {
namespace {

constexpr std::array stop_signals{SIGINT, SIGTERM, SIGHUP};
constexpr std::size_t collected_bytes_max = std::size_t{256} << 10;
constexpr std::chrono::milliseconds step_poll_interval{3};
constexpr int reader_poll_interval_ms = 200;
/// After the process has ended. A process that it started may hold the pipe open and go on writing.
constexpr int final_reads_max = 64;

result<void> open_pipe(owned_descriptor& reading, owned_descriptor& writing) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    return failure(error_kind::internal, "no_process", std::string("cannot create a pipe: ") + std::strerror(errno));
  reading.reset(ends[0]);
  writing.reset(ends[1]);
  return {};
}

}  // namespace

void defer_stop_signals() {
  std::signal(SIGPIPE, SIG_IGN);
  sigset_t blocked;
  sigemptyset(&blocked);
  for (const int number : stop_signals) {
    // A blocked signal becomes pending even if it is ignored, which would defeat nohup.
    struct sigaction action {};
    if (number != SIGHUP || sigaction(number, nullptr, &action) != 0 || action.sa_handler != SIG_IGN)
      sigaddset(&blocked, number);
  }
  pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
}

bool stop_requested() {
  sigset_t pending;
  sigpending(&pending);
  return std::ranges::any_of(stop_signals, [&](int number) { return sigismember(&pending, number) == 1; });
}

void owned_descriptor::reset(int number) {
  if (number_ >= 0) ::close(number_);
  number_ = number;
}

result<std::unique_ptr<observed_process>> observed_process::start(processes::launch launch, line_handler on_line) {
  for (auto& variable : own_environment())
    if (std::ranges::count(launch.variables, variable.first, &environment::value_type::first) == 0)
      launch.variables.push_back(std::move(variable));
  owned_descriptor child_input, input, output, child_output;
  BV_TRY(open_pipe(child_input, input));
  BV_TRY(open_pipe(output, child_output));
  launch.input = child_input.get();
  BV_ASSIGN(auto child, processes::child_process::start(launch, child_output.get()));
  std::unique_ptr<observed_process> process(new observed_process(std::move(child)));
  process->input_.reset(input.release());
  process->output_.reset(output.release());
  process->reader_ = std::thread(&observed_process::read_lines, process.get(), std::move(on_line));
  return process;
}

observed_process::~observed_process() {
  child_.kill();
  static_cast<void>(wait({}));
}

void observed_process::read_lines(const line_handler& on_line) {
  std::string pending;
  const auto deliver = [&](std::string_view line) {
    if (on_line) on_line(line);
    const std::lock_guard lock(mutex_);
    if (collected_.size() < collected_bytes_max) collected_ += line;
  };
  std::array<char, 16384> buffer{};
  for (int final_reads = 0; final_reads < final_reads_max;) {
    const bool is_final = has_ended_;
    if (is_final) ++final_reads;
    pollfd readable{output_.get(), POLLIN, 0};
    if (::poll(&readable, 1, is_final ? 0 : reader_poll_interval_ms) <= 0) continue;
    const auto count = ::read(output_.get(), buffer.data(), buffer.size());
    if (count <= 0) break;
    pending.append(buffer.data(), static_cast<std::size_t>(count));
    std::size_t start = 0;
    for (auto end = pending.find('\n'); end != pending.npos; end = pending.find('\n', start = end + 1))
      deliver(std::string_view(pending).substr(start, end + 1 - start));
    pending.erase(0, start);
    if (pending.size() > collected_bytes_max) deliver(std::exchange(pending, {}) + "\n");
  }
  if (!pending.empty()) deliver(pending + "\n");
}

void observed_process::send(std::string_view text) const {
  // A failure means that the process has ended, which the next wait reports.
  [[maybe_unused]] const auto written = ::write(input_.get(), text.data(), text.size());
}

std::string observed_process::take_output() {
  const std::lock_guard lock(mutex_);
  return std::exchange(collected_, {});
}

std::optional<processes::process_end> observed_process::wait(std::chrono::milliseconds timeout) {
  const auto end = child_.wait(timeout);
  if (end && !has_ended_.exchange(true)) reader_.join();
  return end;
}

result<void> observed_process::wait_for(const std::string& name, const std::function<bool()>& is_done,
                                        std::chrono::seconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (true) {
    const auto end = wait(step_poll_interval);
    if (is_done()) return {};
    if (end) return failure(error_kind::unavailable, "process_ended", name + " " + describe(*end));
    if (stop_requested()) return failure(error_kind::unavailable, "cancelled", "stopped while waiting for " + name);
    if (std::chrono::steady_clock::now() > deadline)
      return failure(error_kind::timeout, "timeout",
                     "timed out after " + std::to_string(timeout.count()) + " s waiting for " + name);
  }
}

void observed_process::stop(std::chrono::milliseconds timeout) {
  child_.signal(SIGTERM);
  if (!wait(timeout)) child_.kill();
}

result<void> run_step(const std::string& name, processes::launch launch, std::chrono::seconds timeout) {
  BV_ASSIGN(const auto process, observed_process::start(std::move(launch)));
  std::optional<processes::process_end> end;
  BV_TRY(process->wait_for(
      name, [&] { return (end = process->wait({})).has_value(); }, timeout));
  if (*end == processes::process_end{}) return {};
  const auto output = process->take_output();
  return failure(error_kind::invalid, "step_failed", output.empty() ? name + " " + describe(*end) + "\n" : output);
}

}  // namespace bv::tools::dev
