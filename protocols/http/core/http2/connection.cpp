// A connection of HTTP/2 (RFC 9113). nghttp2 knows frames, header compression, windows and what is malformed; it is fed
// what the socket gives, and asked for bytes as long as the socket takes them. What is to be said in one turn of the loop
// leaves in one write.
//
// While the client takes nothing, nothing is read: so he can't make us pile up what we owe him. The end is a GOAWAY, the
// answers to what was asked before it, and a moment of lingering, as in HTTP/1.
#include "protocols/http/core/http2/connection.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "base/assert.hpp"
#include "protocols/http/core/client_socket.hpp"
#include "protocols/http/core/http2/call.hpp"

namespace bv::http::http2 {
namespace {

constexpr std::size_t read_at_once = 4 * 1024, written_at_once = 64 * 1024;
constexpr std::size_t frame_size_bytes = 16 * 1024;  // RFC 9113's, which we leave as it is
/// What a client may send before it hears from us. The 64 KiB of the RFC would make an upload wait for round trips.
constexpr std::int32_t window_bytes = 1024 * 1024;
/// Against requests that are taken back as quickly as they are made (CVE-2023-44487).
constexpr std::uint64_t resets_at_once_max = 1000, resets_per_s_max = 33;
/// Frames that a header may have beyond those that its size needs (CVE-2024-28182). nghttp2 1.52 counts one for
/// each piece in which the 9 bytes at a frame's start arrive.
constexpr std::size_t continuations_max = 8 * 9;

std::string_view text_of(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

bool begins_request(const nghttp2_frame& frame) {
  return frame.hd.type == NGHTTP2_HEADERS && frame.headers.cat == NGHTTP2_HCAT_REQUEST;
}

bool ends_message(const nghttp2_frame& frame) {
  return (frame.hd.type == NGHTTP2_HEADERS || frame.hd.type == NGHTTP2_DATA) &&
         (frame.hd.flags & NGHTTP2_FLAG_END_STREAM);
}

/// A client who passes over stream ids has closed them (section 5.1.1). nghttp2 would take a request on one for a late frame
/// and say nothing, so that its sender waits for ever. Only the last gap is remembered, for a client could make any number.
class stream_order {
 public:
  void saw_headers(std::int32_t id) {
    broken_ |= gap_after_ < id && id < gap_before_;
    if (id - highest_ > 2) gap_after_ = highest_, gap_before_ = id;
    highest_ = std::max(highest_, id);
  }
  [[nodiscard]] bool broken() const { return broken_; }

 private:
  std::int32_t highest_ = 0, gap_after_ = 0, gap_before_ = 0;
  bool broken_ = false;
};

class multiplexed final : public connection, public std::enable_shared_from_this<multiplexed> {
 public:
  multiplexed(loop& home, std::unique_ptr<client_socket> socket, std::string peer, bool refuse,
              std::string_view first_bytes)
      : home_(home), socket_(std::move(socket)), in_(first_bytes) {
    line_.peer = std::move(peer);
    line_.certified = socket_->certified();
    line_.probes_only = refuse;
    line_.flush = [this] { flush_soon(); };
  }
  ~multiplexed() override { nghttp2_session_del(line_.session); }

  void start() override;
  void tick(time_point now) override;
  void drain() override;
  void abort() override;

 private:
  enum class phase { open, lingering, closed };

  static multiplexed& of(void* user_data) { return *static_cast<multiplexed*>(user_data); }
  static void listen_with(nghttp2_session_callbacks* callbacks);
  void open_session();
  call* find(std::int32_t id) const;
  void on_frame(const nghttp2_frame& frame);
  [[nodiscard]] bool has_room() const;
  void hand_one_on();
  void on_closed(std::int32_t id);
  void read();
  void take_in(std::size_t count);
  void go_away();
  void flush_soon();
  void flush();
  bool gather();
  void close_calls();

  loop& home_;
  const std::unique_ptr<client_socket> socket_;
  line line_;
  std::map<std::int32_t, std::shared_ptr<call>> calls_;
  stream_order order_;
  phase phase_ = phase::open;
  time_point idle_until_ = never;
  time_point given_up_at_ = never;  ///< while the socket takes nothing, and while lingering
  std::string in_, out_;
  std::size_t sent_ = 0, discarded_ = 0;
  bool reading_ = false, flush_comes_ = false, going_away_ = false;
};

void multiplexed::listen_with(nghttp2_session_callbacks* callbacks) {
  nghttp2_session_callbacks_set_on_begin_frame_callback(callbacks,
                                                        [](nghttp2_session*, const nghttp2_frame_hd* head, void* user) {
                                                          if (head->type == NGHTTP2_HEADERS)
                                                            of(user).order_.saw_headers(head->stream_id);
                                                          return 0;
                                                        });
  nghttp2_session_callbacks_set_on_begin_headers_callback(
      callbacks, [](nghttp2_session*, const nghttp2_frame* frame, void* user) {
        auto& self = of(user);
        const auto id = frame->hd.stream_id;
        if (begins_request(*frame))
          self.calls_.emplace_hint(self.calls_.end(), id, std::make_shared<call>(self.home_, self.line_, id));
        return 0;
      });
  nghttp2_session_callbacks_set_on_header_callback(
      callbacks, [](nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name, std::size_t name_size,
                    const std::uint8_t* value, std::size_t value_size, std::uint8_t, void* user) {
        if (auto* const one = of(user).find(frame->hd.stream_id); one && begins_request(*frame))
          one->add_field(text_of(name, name_size), text_of(value, value_size));
        return 0;
      });
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
      callbacks,
      [](nghttp2_session*, std::uint8_t, std::int32_t id, const std::uint8_t* piece, std::size_t size, void* user) {
        if (auto* const one = of(user).find(id)) one->add_body(text_of(piece, size));
        return 0;
      });
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks,
                                                       [](nghttp2_session*, const nghttp2_frame* frame, void* user) {
                                                         of(user).on_frame(*frame);
                                                         return 0;
                                                       });
  nghttp2_session_callbacks_set_on_stream_close_callback(
      callbacks, [](nghttp2_session*, std::int32_t id, std::uint32_t, void* user) {
        of(user).on_closed(id);
        return 0;
      });
}

void multiplexed::open_session() {
  const auto& bounds = home_.bounds();
  nghttp2_session_callbacks* callbacks = nullptr;
  nghttp2_option* options = nullptr;
  nghttp2_session_callbacks_new(&callbacks);
  nghttp2_option_new(&options);
  BV_ASSERT(callbacks && options, "nghttp2 has memory");
  listen_with(callbacks);
  nghttp2_option_set_stream_reset_rate_limit(options, resets_at_once_max, resets_per_s_max);
  nghttp2_option_set_max_continuations(options, continuations_max + bounds.header_size_bytes_max / frame_size_bytes);
  const int failed = nghttp2_session_server_new2(&line_.session, callbacks, this, options);
  nghttp2_option_del(options);
  nghttp2_session_callbacks_del(callbacks);
  BV_ASSERT(failed == 0, "nghttp2 has memory");
  const std::array<nghttp2_settings_entry, 2> ours{
      {{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, bounds.requests_per_connection_max},
       {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, window_bytes}}};
  nghttp2_submit_settings(line_.session, NGHTTP2_FLAG_NONE, ours.data(), ours.size());
  nghttp2_session_set_local_window_size(line_.session, NGHTTP2_FLAG_NONE, 0, window_bytes);
}

void multiplexed::start() {
  open_session();
  const auto& bounds = home_.bounds();
  idle_until_ = std::chrono::steady_clock::now() + (line_.probes_only ? bounds.refusal_timeout : bounds.idle_timeout);
  // Our settings are the first frame, whatever the client has said.
  if (!gather()) return abort();
  take_in(in_.size());
  if (home_.draining()) drain();
}

call* multiplexed::find(std::int32_t id) const {
  if (!calls_.empty() && calls_.rbegin()->first == id) return calls_.rbegin()->second.get();  // as it mostly is
  const auto found = calls_.find(id);
  return found == calls_.end() ? nullptr : found->second.get();
}

void multiplexed::on_frame(const nghttp2_frame& frame) {
  auto* const one = find(frame.hd.stream_id);
  if (!one) return;
  if (!ends_message(frame)) return begins_request(frame) ? one->await_body() : void();
  const bool others_wait = line_.held > 0;
  one->end_request();
  if (others_wait || !has_room() || !one->go_on()) hand_one_on();
}

/// A client who sends more quickly than he reads is kept waiting, long before answers of his are given up.
bool multiplexed::has_room() const { return line_.answers_bytes <= home_.bounds().unread_answers_bytes_max / 2; }

/// The oldest, and only one at a time: how large its answer is, shows later.
void multiplexed::hand_one_on() {
  if (line_.held == 0 || !has_room()) return;
  for (const auto& [_, one] : calls_)
    if (one->go_on()) return;
}

void multiplexed::on_closed(std::int32_t id) {
  if (const auto gone = calls_.extract(id)) gone.mapped()->close();
  hand_one_on();
  if (line_.probes_only) go_away();
  if (calls_.empty()) idle_until_ = std::chrono::steady_clock::now() + home_.bounds().idle_timeout;
}

void multiplexed::read() {
  if (std::exchange(reading_, true)) return;
  in_.resize(read_at_once);
  socket_->read(in_, [self = shared_from_this()](std::size_t count) {
    self->reading_ = false;
    self->take_in(count);
  });
}

void multiplexed::take_in(std::size_t count) {
  if (count == 0 || phase_ == phase::closed) return abort();
  if (phase_ == phase::lingering) return (discarded_ += count) > home_.bounds().linger_bytes_max ? abort() : read();
  // What breaks the protocol is answered by the session. What it gives up on is a flood, or no HTTP/2.
  if (nghttp2_session_mem_recv(line_.session, reinterpret_cast<const std::uint8_t*>(in_.data()), count) < 0)
    return abort();
  if (order_.broken()) nghttp2_session_terminate_session(line_.session, NGHTTP2_PROTOCOL_ERROR);
  flush_soon();
}

void multiplexed::flush_soon() {
  if (!std::exchange(flush_comes_, true))
    boost::asio::post(home_.context(),
                      threads::locked(home_.context(), [self = shared_from_this()] { self->flush(); }));
}

/// Fills `out_` with what the session has to say. False if it can't go on.
bool multiplexed::gather() {
  while (out_.size() < written_at_once) {
    const std::uint8_t* bytes = nullptr;
    const auto size = nghttp2_session_mem_send(line_.session, &bytes);
    if (size <= 0) return size == 0;
    out_ += text_of(bytes, static_cast<std::size_t>(size));
  }
  return true;
}

void multiplexed::flush() {
  if (phase_ != phase::open) return;
  for (;;) {
    if (sent_ == out_.size()) {
      out_.clear();
      sent_ = 0;
      if (!gather()) return abort();
      if (out_.empty()) break;
    }
    const auto count = socket_->write(std::string_view(out_).substr(sent_));
    if (!count) return abort();
    sent_ += *count;
    if (*count > 0) continue;
    given_up_at_ = std::chrono::steady_clock::now() + home_.bounds().write_timeout;
    return socket_->when_writable(
        [self = shared_from_this()](bool writable) { writable ? self->flush() : self->abort(); });
  }
  flush_comes_ = false;
  given_up_at_ = never;
  if (out_.capacity() > kept_capacity) out_.shrink_to_fit();
  if (!nghttp2_session_want_read(line_.session) && !nghttp2_session_want_write(line_.session)) {
    phase_ = phase::lingering;
    given_up_at_ = std::chrono::steady_clock::now() + home_.bounds().linger_timeout;
    close_calls();
    socket_->end_writing();
  }
  read();
}

/// What was asked so far is answered; anything later the client may safely ask elsewhere.
void multiplexed::go_away() {
  if (phase_ != phase::open || std::exchange(going_away_, true)) return;
  nghttp2_submit_goaway(line_.session, NGHTTP2_FLAG_NONE, nghttp2_session_get_last_proc_stream_id(line_.session),
                        NGHTTP2_NO_ERROR, nullptr, 0);
  flush_soon();
}

void multiplexed::tick(time_point now) {
  if (now >= given_up_at_) {
    if (phase_ == phase::open) home_.counts().clients_cut_off.fetch_add(1, std::memory_order_relaxed);
    return abort();
  }
  if (calls_.empty() && now >= idle_until_) go_away();
  hand_one_on();
  for (const auto& [_, one] : calls_) one->tick(now);
}

void multiplexed::drain() {
  go_away();
  for (const auto& [_, one] : calls_) one->drain();
}

void multiplexed::close_calls() {
  for (const auto& [_, one] : std::exchange(calls_, {})) one->close();
}

void multiplexed::abort() {
  if (std::exchange(phase_, phase::closed) == phase::closed) return;
  const auto kept = shared_from_this();
  socket_->close();
  close_calls();
  home_.remove(*this);
}

}  // namespace

bool is_spoken(const client_socket& socket, std::string_view first_bytes) {
  return socket.secured() ? socket.agreed_protocol() == "h2" : first_bytes.starts_with("PRI * HTTP/2.0\r\n");
}

std::shared_ptr<connection> make_connection(loop& home, std::unique_ptr<client_socket> socket, std::string peer,
                                            bool refuse, std::string_view first_bytes) {
  return std::make_shared<multiplexed>(home, std::move(socket), std::move(peer), refuse, first_bytes);
}

}  // namespace bv::http::http2
