#include "tools/server/node/telemetry/request_log.hpp"

#include <utility>

#include "base/text/utf8.hpp"
#include "sagas/engine/http/callback.hpp"

namespace bv::tools {
namespace {

std::string milliseconds_of(std::chrono::steady_clock::duration took) {
  const auto tenths = std::chrono::duration_cast<std::chrono::microseconds>(took).count() / 100;
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10);
}

/// The client chooses the path, and with it the size of the line.
std::string shortened(std::string_view path) {
  // Also of a malformed callback URL, whose secret may be intact.
  if (const auto start = path.find(sagas::callback_path_prefix); start != std::string_view::npos)
    return std::string(sagas::callback_path_prefix) + "...";
  constexpr std::size_t size = 1024;
  if (path.size() <= size) return std::string(path);
  return std::string(utf8_prefix(path, size)) + "...";
}

}  // namespace

request_log::request_log(logger& log, std::string component, clock::time_point (*now)())
    : log_(log), component_(std::move(component)), now_(now) {}

void request_log::answered(const edge::answered_request& what) {
  const bool all = log_.writes(log_level::debug);
  if (!what.failed && !all) return;
  if (what.failed && !all && !may_write()) return;
  log_.write(what.failed ? log_level::warning : log_level::debug, component_,
             what.failed ? "request failed" : "request",
             {{what.method.empty() ? "" : "method", std::string(what.method)},
              {what.path.empty() ? "" : "path", shortened(what.path)},
              {what.status == 0 ? "" : "status", std::to_string(what.status)},
              {what.code.empty() ? "" : "code", std::string(what.code)},
              {"took_ms", milliseconds_of(what.took)}},
             {what.trace, what.correlation});
}

/// Tells first how many were left out before.
bool request_log::may_write() {
  std::uint64_t left_out = 0;
  {
    const std::lock_guard lock(guard_);
    const auto now = now_();
    if (now - second_begins_ >= std::chrono::seconds{1}) {
      second_begins_ = now;
      written_ = 0;
      left_out = std::exchange(left_out_, 0);
    }
    if (written_ == lines_per_second_max) {
      ++left_out_;
      return false;
    }
    ++written_;
  }
  if (left_out > 0)
    log_.write(log_level::warning, component_, "more requests failed than were logged",
               {{"left_out", std::to_string(left_out)}});
  return true;
}

void request_log::out_of_descriptors() {
  {
    const std::lock_guard lock(guard_);
    const auto now = now_();
    if (now < next_word_on_descriptors_) return;
    next_word_on_descriptors_ = now + between_words_on_descriptors;
  }
  log_.write(log_level::error, component_,
             "no file descriptor is left: connections are being rejected (raise the limit of open files, or lower "
             "[http] connections_max)");
}

}  // namespace bv::tools
