#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "protocols/cluster/channel/carrier.hpp"
#include "protocols/cluster/channel/frame.hpp"
#include "protocols/cluster/channel/options.hpp"
#include "protocols/cluster/channel/status.hpp"
#include "protocols/cluster/channel/wire.hpp"

namespace bv::cluster {

/// What a channel needs of its environment; all of it outlives the channel.
struct channel_place {
  boost::asio::io_context& io;
  const link_options& options;
  link_counters& counts;
};

/// Hears of a channel. Io thread. May close it, not destroy it.
class channel_listener {
 public:
  virtual ~channel_listener() = default;
  virtual void on_ready() = 0;
  /// A frame of the handshake.
  virtual void on_frame(frame_kind kind, bytes payload) = 0;
  /// It has ended, for this reason. Once, and the last call.
  virtual void on_ended(const error& why) = 0;
};

/// One connection: the frames of its handshake, then a carrier's bytes; its deadlines and its end. Io thread.
///
///               carry()                finish(), refuse()
///   strangers ------------> linked ------------------------> leaving ---> ended
///       | handshake_timeout   | link_timeout                   |            ^
///       +---------------------+--------------------------------+------------+
class channel final : public wire_listener {
 public:
  /// Takes over a connected socket. `tls`: null for none.
  channel(const channel_place& place, int socket, ssl_ctx_st* tls, side which, channel_listener& to);
  ~channel() override;
  channel(const channel&) = delete;
  channel& operator=(const channel&) = delete;

  void start();
  void send(frame_kind kind, bytes_view payload = {});
  /// Ends the handshake. `to` gets all further bytes, and from here on silence means that the other end has gone.
  void carry(carrier& to);
  /// The carrier has something to write.
  void wake() { pump(); }
  /// Tells the other end why in a frame, and ends with that error.
  void refuse(const error& why);
  /// Sends what is queued, and ends with that error.
  void finish(const error& why);
  /// Ends at once, with that error.
  void end(const error& why);
  /// Ends at once, without a word to anybody.
  void close();

  /// Looks at what is due.
  void tick(instant now);
  [[nodiscard]] instant heard() const { return heard_; }
  /// The other end's; null without TLS.
  [[nodiscard]] const certificate_facts* peer() const { return wire_->peer(); }

 private:
  enum class phase { strangers, linked, leaving, ended };

  void on_ready() override;
  void on_bytes(bytes_view came) override;
  void on_written() override;
  void on_broken(const error& why) override;
  void on_lingered() override;
  void pump();
  void leave(std::string last_words);
  void count_off();

  const channel_place& place_;
  channel_listener& to_;
  phase phase_ = phase::strangers;
  bool ready_ = false, writing_ = false, finishing_ = false;
  bool deaf_ = false;    ///< it was refused: what it still says doesn't count
  bool counted_ = true;  ///< among the strangers
  instant heard_, deadline_;
  std::optional<error> reason_;  ///< of leaving
  frame_reader reader_;
  std::string control_, control_writing_;  ///< frames of ours that wait, and that are being written
  carrier* carrier_ = nullptr;
  std::shared_ptr<wire> wire_;  // last: it ends first
};

}  // namespace bv::cluster
