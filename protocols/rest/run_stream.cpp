// The live feed says when the run has changed, and the run is then read with the client's permissions. So an idle
// stream holds no place in a shard.
#include "protocols/rest/run_stream.hpp"

#include <mutex>
#include <string>
#include <utility>

#include "protocols/http/core/problem.hpp"
#include "protocols/rest/log_endpoints.hpp"

namespace bv::rest {
namespace {

std::string discarded_event(const edge::told_event& /*event*/) { return {}; }

/// Threads: any. At most one read is in flight.
class run_follower : public std::enable_shared_from_this<run_follower> {
 public:
  run_follower(const edge::run_access& runs, edge::run_reader reader) : runs_(runs), reader_(std::move(reader)) {}

  /// Before any other call.
  void attach(std::shared_ptr<http::stream> stream) { stream_ = std::move(stream); }
  [[nodiscard]] http::stream& stream() const { return *stream_; }

  void refresh() {
    {
      const std::lock_guard lock(mutex_);
      is_outdated_ = is_reading_;
      if (std::exchange(is_reading_, true)) return;
    }
    runs_.read(reader_, {}, [self = shared_from_this()](const auto& summary) { self->on_read(summary); });
  }

  void on_drained() {
    {
      const std::lock_guard lock(mutex_);
      if (!std::exchange(lacked_room_, false)) return;
    }
    refresh();
  }

  void on_heartbeat() {
    if (reader_.who.lapsed(edge::machine_time())) return stream_->finish();
    stream_->offer(": still here\n\n");
  }

 private:
  void on_read(const result<edge::run_summary>& summary) {
    if (!summary) return fail(summary.error());
    const auto message = "event: run\ndata: " + summary->json + "\n\n";
    if (summary->has_ended) return finish(message);
    {
      const std::lock_guard lock(mutex_);
      lacked_room_ = summary->json != sent_ && !stream_->offer(message);
      if (!lacked_room_) sent_ = summary->json;
      is_reading_ = false;
      if (!is_outdated_) return;
    }
    refresh();
  }

  /// After a temporary failure, the client reconnects.
  void fail(const error& cause) {
    if (cause.kind != error_kind::not_found) return stream_->finish();
    finish("event: error\ndata: " + http::problem(cause).body + "\n\n");
  }

  void finish(const std::string& message) { stream_->finish({"id: " + std::string(ended_stream_id) + "\n" + message}); }

  const edge::run_access runs_;
  const edge::run_reader reader_;
  std::shared_ptr<http::stream> stream_;
  std::mutex mutex_;
  std::string sent_;
  bool is_reading_ = false;
  bool is_outdated_ = false;  ///< the run has changed since the read in flight began
  bool lacked_room_ = false;
};

class run_listener final : public edge::listener {
 public:
  explicit run_listener(std::shared_ptr<run_follower> follower) : follower_(std::move(follower)) {}

  const edge::event_format& format() const override { return edge::format_by<discarded_event>(); }
  bool offer(std::string_view /*event*/) override {
    follower_->refresh();
    return true;
  }
  void still_at(const runtime::log_cursor& /*at*/) override { follower_->on_heartbeat(); }
  void end(const error& /*cause*/) override { follower_->stream().finish(); }
  bool gone() const override { return follower_->stream().closed(); }

 private:
  const std::shared_ptr<run_follower> follower_;
};

}  // namespace

result<std::shared_ptr<http::stream>> open_run_stream(const edge::run_access& runs, const edge::run_reader& reader,
                                                      std::size_t buffer_bytes_max) {
  const auto follower = std::make_shared<run_follower>(runs, reader);
  std::shared_ptr<http::stream> stream;
  BV_TRY(runs.watch(reader, [&](std::function<void()> changed) {
    stream = http::stream::make(buffer_bytes_max, [weak = std::weak_ptr(follower), changed = std::move(changed)] {
      changed();
      if (const auto alive = weak.lock()) alive->on_drained();
    });
    stream->write("retry: 1000\n\n");
    follower->attach(stream);
    return std::make_unique<run_listener>(follower);
  }));
  follower->refresh();
  return stream;
}

}  // namespace bv::rest
