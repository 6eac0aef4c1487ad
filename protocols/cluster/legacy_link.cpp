#include "protocols/cluster/legacy_link.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <utility>

#include "base/assert.hpp"
#include "protocols/threads/loop_mutex.hpp"

namespace bv::cluster {
namespace {

class legacy_link final : public carrier {
 public:
  legacy_link(link_world& world, channel& line, link_peer peer, side which)
      : world_(world),
        line_(&line),
        peer_(std::move(peer)),
        box_(which == side::dials ? world.make_outbox() : nullptr) {
    const bool at_first_frame = reader_.read(preamble(), {}).has_value();
    BV_ASSERT(at_first_frame, "the channel has read the preamble");
    reader_.allow_payloads(runtime::interconnect::frame_bytes_max);
  }

  void report_up(const std::weak_ptr<legacy_link>& self) {
    const auto wake = [&io = world_.place.io, self] {
      boost::asio::post(io, threads::locked(io, [self] {
                          if (const auto link = self.lock(); link && link->line_) link->line_->wake();
                        }));
    };
    world_.link_up(peer_, {box_, wake, "legacy"});
  }

  void on_bytes(bytes_view data) override {
    const auto read = reader_.read(data, [this](frame_kind kind, bytes payload) {
      on_frame(kind, std::move(payload));
      return line_ && !rejected_;
    });
    if (!read) reject(read.error());
  }

  bytes_view next_write() override {
    if (!box_) return {};
    box_->release(std::exchange(writing_cost_, 0));
    const auto batch = box_->take();
    world_.count_sent(batch);
    writing_ = {};
    for (const auto& frame : batch) {
      append_frame(writing_, frame_kind::payload, frame);
      writing_cost_ += cost_of(frame);
    }
    return writing_;
  }

  void tick(instant now) override {
    const auto interval = world_.options.ping_interval;
    // A listener also responds while a long frame arrives, because the pings are behind that frame.
    const bool due = box_ ? now - line_->heard() >= interval : line_->heard() > signalled_;
    if (due && now - signalled_ >= interval) signal(box_ ? frame_kind::ping : frame_kind::pong);
  }

  void drain(const error& why) override {
    world_.link_down(peer_, box_.get(), why);
    line_->finish(why);
  }

  void reject(const error& why) override {
    rejected_ = true;
    if (line_) line_->refuse(why);
  }

  void on_ended(const error& why) override {
    line_ = nullptr;
    if (box_) world_.link_down(peer_, box_.get(), why);
  }

 private:
  void on_frame(frame_kind kind, bytes payload) {
    if (kind == frame_kind::pong) return;
    if (kind == frame_kind::refusal) {
      const auto why = decode_refusal(payload);
      if (box_) world_.listener->on_refused(why);
      return line_->end(why);
    }
    if (!box_ && kind == frame_kind::ping) return signal(frame_kind::pong);
    if (!box_ && kind == frame_kind::payload) return world_.deliver(peer_, std::move(payload), nullptr);
    line_->end({error_kind::invalid, "protocol_broken", "a frame is not allowed on this link"});
  }

  void signal(frame_kind kind) {
    signalled_ = std::chrono::steady_clock::now();
    line_->send(kind);
  }

  link_world& world_;
  channel* line_;  ///< null once it has ended
  const link_peer peer_;
  const std::shared_ptr<outbox> box_;  ///< only the dialer has one
  frame_reader reader_;
  bytes writing_;
  std::size_t writing_cost_ = 0;
  instant signalled_ = std::chrono::steady_clock::now();
  bool rejected_ = false;
};

}  // namespace

std::shared_ptr<carrier> make_legacy_link(link_world& world, channel& line, link_peer peer, side which) {
  const auto link = std::make_shared<legacy_link>(world, line, std::move(peer), which);
  if (which == side::dials) link->report_up(link);
  return link;
}

}  // namespace bv::cluster
