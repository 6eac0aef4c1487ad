// Input, output and the order of responses.
#include "base/mutation.hpp"
#include "protocols/mqtt/domain/server/server.hpp"

namespace bv::mqtt {
namespace {

constexpr std::size_t responses_max = std::size_t{4} * connection::receive_max;
constexpr std::size_t unconfirmed_bytes_max = std::size_t{1} << 20U;
/// Then the input pauses for one commit, so that a stream of QoS 0 messages leaves the journal again.
constexpr std::size_t stored_followers_max = 256;
/// It has room for the longest will and password.
constexpr std::size_t connect_bytes_max = std::size_t{160} << 10U;
/// Above this, a client that does not read is no longer read from. It is more than its messages can fill.
constexpr std::size_t unsent_bytes_max = std::size_t{8} << 20U;
/// The same for responses to its requests that are not yet in the output.
constexpr std::size_t private_bytes_paced = std::size_t{1} << 20U;
constexpr duration permission_check_interval = std::chrono::seconds{10};

void release_if_empty(bytes& buffer) {
  if (buffer.empty()) bytes().swap(buffer);
}

std::string_view explanation_of(reason code) {
  return code == reason::quota_exceeded
             ? "the subscriptions and retained messages of this user or tenant have reached their limit"
             : "";
}

}  // namespace

connection::connection(server& host, peer from, std::function<void()> changed)
    : host_(host),
      id_(host.add(*this)),
      changed_(std::move(changed)),
      peer_(std::move(from)),
      out_(host.env().clock, host.counts()),
      heard_at_(host.env().uptime()) {}

// NOLINTNEXTLINE(bugprone-exception-escape): only if memory runs out
connection::~connection() {
  end_session(true);
  host_.buffers().release(peer_.prefix, accounted_bytes_);
  host_.remove(id_);
}

void connection::wake() {
  may_deliver_ = true;
  request_flush();
}

void connection::request_flush() {
  if (!std::exchange(awake_, true)) host_.wake(id_);
}

bool connection::has_capacity() const {
  if (stored_followers_ >= stored_followers_max && has_uncommitted_packets()) return false;
  return phase_ == phase::awaiting_connect ||
         (phase_ == phase::open && !congested_ && !in_service_ && !awaits_companion_ &&
          responses_.size() < responses_max && unconfirmed_bytes_ < unconfirmed_bytes_max && !waits_for_reader());
}

/// Private messages that wait for the client's window do not count, because only input can open the window.
bool connection::waits_for_reader() const {
  return out_.size_bytes() >= unsent_bytes_max ||
         (private_bytes_ >= private_bytes_paced && out_.free_slots(out_.window()) > 0);
}

bool connection::wants_input() const { return !input_ended_ && !has_whole_packet_ && has_capacity(); }

void connection::receive(bytes_view data) {
  if (closed() || !check_credential()) return;
  if (input_.empty()) {
    input_ = parse(data);
  } else {
    input_ += data;
    input_.erase(0, input_.size() - parse(input_).size());
  }
  request_flush();
}

void connection::end_input() {
  input_ended_ = true;
  wake();
}

/// Returns what remains.
bytes_view connection::parse(bytes_view input) {
  has_whole_packet_ = false;
  while (!closed()) {
    const auto size = packet_size(input);
    std::size_t size_max =
        phase_ == phase::awaiting_connect ? connect_bytes_max : host_.env().options.packet_size_bytes_max;
    if (size_max > default_packet_bytes && subscriber_ && !store().rows()) size_max = default_packet_bytes;
    const bool is_connect = !input.empty() && static_cast<packet_type>(input[0] >> 4 & 0x0F) == packet_type::connect;
    if (phase_ == phase::awaiting_connect && !input.empty() && !is_connect) {
      close(reason::protocol_error, "the first packet must be CONNECT");
    } else if (!has_capacity()) {
      has_whole_packet_ = !size || (*size > 0 && (*size <= input.size() || *size > size_max));
      return input;
    } else if (!size) {
      close(size.error().code, size.error().detail);
    } else if (*size > size_max) {
      close(reason::packet_too_large, "a packet has at most " + std::to_string(size_max) + " bytes");
    } else if (*size == 0 || *size > input.size()) {
      if (*size <= outbox::paced_bytes_max || !host_.buffers().is_short_for(peer_.prefix)) return input;
      close(reason::server_busy, "the node is receiving too many large packets");
    } else if (dispatch(input.substr(0, *size), is_connect)) {
      input.remove_prefix(*size);
    }
  }
  return {};
}

bool connection::dispatch(bytes_view data, bool is_connect) {
  heard_ = true;
  const auto packet = is_connect && phase_ == phase::open
                          ? tl::unexpected(packet_fault{reason::protocol_error, "CONNECT was already sent"})
                          : decode(data, protocol_, host_.scratch());
  if (!packet) {
    close(packet.error().code, packet.error().detail);
  } else if (const auto* const request = std::get_if<subscribe_packet>(&*packet);
             request && needs_companion(*request)) {
    awaits_companion_ = true;
    submit(broker::accompany{}, {id_, 0, announcing_companion});
    return false;
  } else {
    std::visit([this](const auto& alternative) { on(alternative); }, *packet);
  }
  return true;
}

void connection::on(const ping_packet&) { append_packet(out_.data(), packet_type::pingresp, {}); }

void connection::take_output(bytes& into) {
  if (!out_.data().empty()) check_credential();
  const bool was_full = !out_.has_room();
  into.clear();
  if (!out_.data().empty()) into.swap(out_.data());
  release_if_empty(into);
  release_if_empty(out_.data());
  host_.buffers().account(peer_.prefix, accounted_bytes_, input_.size() + into.size());
  if (was_full) wake();
}

void connection::flush() {
  if (phase_ == phase::open) send_responses();
  if (has_whole_packet_ && has_capacity() && check_credential()) {
    input_.erase(0, input_.size() - parse(input_).size());
    if (phase_ == phase::open) send_responses();
  }
  // A client that has sent CONNECT and more before closing gets its packets processed.
  if (input_ended_ && !has_whole_packet_ && !in_service_) end_session(true);
  if (phase_ == phase::open && may_deliver_) deliver();
  may_deliver_ = false;
  release_if_empty(input_);
  host_.buffers().account(peer_.prefix, accounted_bytes_, input_.size() + out_.size_bytes());
  awake_ = false;
  if (std::exchange(has_more_to_scan_, false) || (has_whole_packet_ && has_capacity()))
    wake();  // or deliver() has ended a pause
  changed_();
}

bool connection::check_credential() {
  if (phase_ != phase::open) return true;
  const auto valid = access_->check();
  if (!is_failure(valid.code)) return true;
  out_.data().clear();  // it has whole packets, and some may be from after the credential ended
  close(valid.code, valid.detail);
  return false;
}

void connection::tick(duration now) {
  if (closed()) return;
  if (phase_ != phase::open) {
    if (now - heard_at_ > host_.env().options.connect_timeout)
      close(reason::server_unavailable, "the connection was not established in time");
    return;
  }
  // While the input is paused for the server's own reasons, silence is not the client's.
  if (std::exchange(heard_, false) || (!has_capacity() && !waits_for_reader())) heard_at_ = now;
  if (keep_alive_s_ > 0 && now - heard_at_ >= std::chrono::milliseconds{1500} * keep_alive_s_)
    return close(reason::keep_alive_timeout, "no packet arrived within one and a half times the keep-alive interval");
  save_sent();
  if (!scans_.empty() || !out_.held().empty()) wake();
  if (!check_credential() || now - checked_at_ < permission_check_interval) return;
  checked_at_ = now;
  check_permissions();
}

ticket connection::add_response(packet_type type, std::uint16_t packet_id) {
  responses_.push_back({type, packet_id});
  return {id_, first_response_ + responses_.size() - 1, 0};
}

void connection::submit(const subscriber& target, broker::action action, ticket waiter) {
  if (std::holds_alternative<broker::send>(action) && mutated("mqtt-acknowledged-before-commit")) waiter = {};
  if (waiter.response != 0) {
    ++response_of(waiter).waits;
    last_ordered_response_ = std::max(last_ordered_response_, waiter.response);
    stored_followers_ = 0;
  }
  const auto home = partition_of(target.session->number);
  broker_->submit(home, {target.session->number, target.session->epoch, std::move(action)}, waiter);
  congested_ = congested_ || broker_->congested(home, id_);
}

void connection::on_broker_room() {
  congested_ = false;
  wake();
}

completion connection::await(const ticket& waiter, std::function<void(connection&, const verdict&)> then) {
  ++response_of(waiter).waits;
  return [run = host_.handle_of(id_), waiter, then = std::move(then)](verdict outcome) {
    run([waiter, then, outcome = std::move(outcome)](connection& self) {
      if (then) then(self, outcome);
      if (!self.closed()) self.settle(waiter, outcome);
    });
  };
}

void connection::settle(const ticket& waiter, const verdict& outcome) {
  auto& waiting = response_of(waiter);
  auto& code = waiting.codes[waiter.slot];
  if (outcome.code > static_cast<reason>(code)) code = static_cast<char>(outcome.code);
  if (waiting.detail.empty()) waiting.detail = outcome.detail;
  waiting.temporary = waiting.temporary || outcome.temporary;
  --waiting.waits;
  request_flush();
}

void connection::on_result(const ticket& waiter, const operation_result& result) {
  if (waiter.response == 0) {
    if (waiter.slot == opening_session) return on_opened(result);
    if (waiter.slot == announcing_companion) return open_companion(result.number);
    if (waiter.slot == opening_companion) return on_companion_opened(result);
    (waiter.slot == companion_proposal ? companion_is_proposing_ : is_proposing_) = false;
    if (waiter.slot == own_fetch && result.number == 0) has_stored_before_scans_ = false;
    return wake();
  }
  const auto& waiting = response_of(waiter);
  if (waiting.type == packet_type::suback && !is_failure(result.code) && last_subscribed_)
    start(*last_subscribed_, waiter);
  last_subscribed_ = nullptr;
  stored_through_ = std::max(stored_through_, result.number);
  if (waiting.is_retained && !is_failure(result.code) && partition() != main_partition)
    broker_->retained().when_received(result.number, await(waiter));
  if (waiting.pauses_input) in_service_ = is_failure(result.code);
  // Before version 5, a client can learn that a message was not stored only by losing its connection.
  const bool must_close =
      is_failure(result.code) && waiting.size_bytes > 0 && (protocol_ != version::v5 || waiting.pauses_input);
  settle(waiter, {result.code, std::string(explanation_of(result.code)), must_close});
}

void connection::send_responses() {
  while (!closed() && !responses_.empty() && responses_.front().waits == 0) {
    auto next = responses_.take();
    ++first_response_;
    unconfirmed_bytes_ -= next.size_bytes;
    send_response(next);
  }
}

void connection::send_response(response& next) {
  const auto code = static_cast<reason>(next.codes[0]);
  may_deliver_ = may_deliver_ || next.size_bytes == 0;  // retained messages wait for their SUBACK
  const auto properties = explains_ ? out_.explanation(next.detail) : bytes{};
  if (next.type == packet_type::suback || next.type == packet_type::unsuback)
    return append_filter_ack(out_.data(), next.type, next.packet_id, next.codes, protocol_, properties);
  if (next.size_bytes > 0 && is_failure(code)) host_.counts().rejected.add();
  if (next.type == packet_type::none) return;
  if (next.temporary) return close(code, next.detail);
  if (next.type == packet_type::pubrec && is_failure(code)) unreleased_.erase(next.packet_id);
  append_ack(out_.data(), {next.type, next.packet_id, code}, protocol_, properties);
}

}  // namespace bv::mqtt
